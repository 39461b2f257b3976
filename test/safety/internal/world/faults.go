// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simcloud"
	"ferrite/test/safety/internal/timeline"
)

// The longest delays of one write to a port. Together they stay below neutron.switch_timeout, and the second exceeds neutron.timeout.
const (
	neutronDelay = 1500 * time.Millisecond
	switchDelay  = 4500 * time.Millisecond
)

// part is something that fails by itself, so the faults of a machine's parts come in all combinations.
type part struct {
	name  string
	pause time.Duration // the longest between two faults
	has   func(*Machine) bool
	fail  func(m *Machine, rnd *rand.Rand) (what string, repair func())
}

func always(*Machine) bool     { return true }
func switched(m *Machine) bool { return m.Switched }

var parts = []part{
	{"BMC", 90 * time.Second, always, (*Machine).failBMC},
	{"agent", 90 * time.Second, always, (*Machine).failAgent},
	{"heartbeats", 150 * time.Second, always, func(m *Machine, rnd *rand.Rand) (string, func()) {
		return failServer(&m.apiFault, Pick(rnd, refused, late, lost, repeated))
	}},
	{"image server", 150 * time.Second, always, func(m *Machine, rnd *rand.Rand) (string, func()) {
		return failServer(&m.imageFault, Pick(rnd, refused, late, lost))
	}},
	{"Neutron", 60 * time.Second, switched, (*Machine).failNeutron},
	{"switch", 60 * time.Second, switched, (*Machine).failSwitch},
	{"BMC's queue", 90 * time.Second, always, (*Machine).holdCommand},
}

// Fail injects faults until ctx ends, and then repairs everything.
func (w *World) Fail(ctx context.Context) {
	var failing sync.WaitGroup
	for _, m := range w.Machines {
		for k, p := range parts {
			if p.has(m) && !m.Pair.Unattended {
				failing.Go(func() { m.failRepeatedly(ctx, p, Stream(w.cfg.Seed, '0'+byte(k), m.Index)) })
			}
		}
	}
	failing.Wait()
	for _, m := range w.Machines {
		m.redfishBMC().SetFlashTimes(redfish.FlashTimes{Task: flashTime, Boot: flashTime})
	}
}

func (m *Machine) failRepeatedly(ctx context.Context, p part, rnd *rand.Rand) {
	log := m.world.cfg.Log
	for ctxtime.Sleep(ctx, Between(rnd, time.Second, p.pause)) {
		lasts := Between(rnd, 2*time.Second, 20*time.Second)
		what, repair := p.fail(m, rnd)
		log.Add(m.Index, timeline.Fault{Of: p.name, Text: fmt.Sprintf("%s for %s", what, lasts)})
		ctxtime.Sleep(ctx, lasts)
		repair()
	}
}

// must takes the error of a fault's name, which is a constant.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (m *Machine) failBMC(rnd *rand.Rand) (string, func()) {
	bmc := m.bmc()
	switch kind := rnd.IntN(6); {
	case kind == 0:
		bmc.SetDead(true)
		return "is dead", func() { bmc.SetDead(false) }
	case kind == 1:
		bmc.SetLoseReplies(true)
		return "loses its answers to commands", func() { bmc.SetLoseReplies(false) }
	case kind == 2:
		bmc.SetLatency(Between(rnd, 500*time.Millisecond, 2500*time.Millisecond))
		return "answers late", func() { bmc.SetLatency(0) }
	case m.Redfish:
		mishap := Pick(rnd, redfish.Unavailable, redfish.ServerError, redfish.NotReady, redfish.HangsUp, redfish.LosesAnswer, redfish.NeverAnswers, redfish.FailsAfter)
		every, requests := 1+rnd.IntN(4), 0
		m.redfishBMC().SetMishaps(func(string, string) redfish.Mishap {
			if requests++; requests%every != 0 {
				return ""
			}
			return mishap
		})
		return fmt.Sprintf("%s at every %d. request", mishap, every), func() { m.redfishBMC().SetMishaps(nil) }
	case kind == 3:
		reactions := []sim.Reaction{Pick(rnd, sim.Reactions()...), Pick(rnd, sim.Reactions()...), sim.Obeys}
		bmc.SetReactions(reactions...)
		return fmt.Sprint("reacts to commands by ", reactions), func() { bmc.SetReactions() }
	default:
		fault := Pick(rnd, sim.Lossy, sim.Duplicate, sim.Late, sim.Reordered, sim.Garbage, sim.Away)
		must(bmc.SetFault(fault))
		return string(fault), func() { must(bmc.SetFault(m.ipmiQuirk)) }
	}
}

// busyFor is nearly as long as a driver repeats a command.
const busyFor = 4 * time.Second

// Occupy makes the BMC refuse commands for a while, in a way that asks for another try.
func (m *Machine) Occupy() {
	m.world.cfg.Log.Add(m.Index, timeline.Fault{Of: "BMC", Text: "is busy for " + busyFor.String()})
	if !m.Redfish {
		m.bmc().SetReactions(sim.IsBusy)
		time.AfterFunc(busyFor, func() { m.bmc().SetReactions() })
		return
	}
	until := time.Now().Add(busyFor)
	m.redfishBMC().SetMishaps(func(method, _ string) redfish.Mishap {
		if method == http.MethodPost && time.Now().Before(until) {
			return redfish.Unavailable
		}
		return ""
	})
}

// holdCommand picks a delay after which a conductor may have repeated the command, or given up on it.
func (m *Machine) holdCommand(rnd *rand.Rand) (string, func()) {
	bmc, command, delay := m.bmc(), Pick(rnd, "power off", "power on"), Between(rnd, 5*time.Second, 10*time.Second)
	bmc.HoldNext(command, delay)
	return fmt.Sprintf("delays one %q by %s", command, delay), func() { bmc.HoldNext("", 0) }
}

func (m *Machine) failAgent(rnd *rand.Rand) (string, func()) {
	fault := Pick(rnd, agents.Dies, agents.Reboots, agents.Hangs, agents.Late, agents.Busy, agents.Versions, agents.Silent, agents.Token, agents.Image,
		agents.Deaf, agents.StaysOn, agents.HangsUp)
	must(m.world.farm.SetFault(m.Index, fault))
	return string(fault), func() { must(m.world.farm.SetFault(m.Index, "")) }
}

func failServer(fault *atomic.Value, how mishap) (string, func()) {
	fault.Store(how)
	return "requests are " + string(how), func() { fault.Store(mishap("")) }
}

func (m *Machine) failNeutron(rnd *rand.Rand) (string, func()) {
	faults := []struct {
		text string
		simcloud.Fault
	}{
		{"is refused", simcloud.Fault{Status: http.StatusServiceUnavailable}},
		{"is refused", simcloud.Fault{Status: http.StatusInternalServerError}},
		{"hangs", simcloud.Fault{Hang: true}},
		{"is late", simcloud.Fault{Delay: neutronDelay}},
		{"loses its answer", simcloud.Fault{Lost: true}},
		{"gets a proxy's timeout", simcloud.Fault{Lost: true, Status: http.StatusGatewayTimeout}},
		{"fails to bind", simcloud.Fault{FailBinding: true}},
	}
	f, method := Pick(rnd, faults...), Pick(rnd, "call", http.MethodPost, http.MethodPut, http.MethodDelete)
	f.Service, f.Times = simcloud.Neutron, simcloud.Always
	f.Match = func(call simcloud.Call) bool { return (method == "call" || method == call.Method) && m.concerns(call) }
	return "each " + method + " " + f.text, m.world.cloud.Inject(f.Fault)
}

// failSwitch never fails an unplug, because Neutron would hide that from everybody.
func (m *Machine) failSwitch(rnd *rand.Rand) (string, func()) {
	card, action := Pick(rnd, 0, 0, 1), Pick(rnd, simcloud.Plug, simcloud.Unplug)
	f := simcloud.SwitchFault{SwitchPort: m.switchPort(card), Action: action, Times: simcloud.Always, Delay: Between(rnd, time.Second, switchDelay)}
	text := fmt.Sprintf("each %s of card %d takes %s", action, card, f.Delay)
	if f.Fail = rnd.IntN(4) == 0 && action == simcloud.Plug; f.Fail {
		text += " and fails"
	}
	return text, m.world.cloud.Switch().Inject(f)
}
