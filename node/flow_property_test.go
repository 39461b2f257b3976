// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// flowWalk takes one node through random flows with an agent, failures, takeovers and aborts.
type flowWalk struct {
	*story
	t       *testing.T
	random  *rand.Rand
	wiped   bool // since the last deployment began
	unwiped bool // the walk does not keep track of that
	trail   []string
}

var walkSteps = []StepSpec{
	{Interface: "deploy", Step: "erase_devices", Priority: 50},
	{Interface: "raid", Step: "create_configuration", Priority: 90, Kept: true, Reboot: true},
	{Interface: "deploy", Step: "write_image", Priority: 80},
	{Interface: "power", Step: "reboot", Priority: 85},
	{Interface: "power", Step: "power_off", Priority: 70},
	{Interface: "power", Step: "power_on", Priority: 65},
	{Interface: "power", Step: "reboot", Priority: 45, OnChildren: true},
	{Interface: "deploy", Step: "hold", Priority: 75},
	{Interface: "deploy", Step: "wait", Priority: 55},
}

func (w *flowWalk) must(ok bool, what string) {
	w.t.Helper()
	if !ok {
		w.t.Fatalf("%s, after\n%s", what, strings.Join(w.trail[max(0, len(w.trail)-12):], "\n"))
	}
}

func (w *flowWalk) send(m Msg) {
	d, err := Step(w.tick(), w.n, m)
	if err != nil || d.Node == nil {
		_, outcome := m.(Done)
		w.must(err == nil || !outcome, fmt.Sprint("an outcome is refused: ", err))
		return
	}
	w.n, w.effects = d.Node, append(w.effects, d.Effects...)
	w.trail = append(w.trail, fmt.Sprintf("%s %.100s -> %s %s", m.MsgName(), fmt.Sprint(m), w.n.ProvisionState, w.n.LastError))
	w.wiped = w.wiped && w.n.ProvisionState != Deploying
	w.must(w.wiped || w.unwiped || w.n.ProvisionState != Available, "available, but not wiped")
	w.must(!w.n.Forgotten(), "nothing moves the node on")
	for _, e := range d.Effects {
		w.must(!Commands(e) || w.n.Intent != nil, "a command without an intent")
		w.must(!w.n.DisablePowerOff || e.Act != PowerOff, "switched off in spite of disable_power_off")
		w.must(e.Kind != RunStep || !e.Step.Agent || w.n.DriverInternalInfo[agentURL] != nil, "an in-band step without an agent")
	}
}

// answer gives the oldest effect an outcome, mostly a good one.
func (w *flowWalk) answer() {
	e := w.effects[0]
	w.effects = w.effects[1:]
	m, isStep := e.Done(), e.Kind == RunStep || e.Kind == FollowStep
	m.State = e.Want
	switch luck := w.random.IntN(40); {
	case luck < 4 && isStep:
		m.Err, m.Gone, m.Unknown, m.StepsChanged = "bad luck", luck == 1, luck == 2, luck == 3 && e.Step.Agent
	case luck == 0 && Commands(e):
		m.Err = "bad luck"
	case e.Step.Step == StepPlan:
		m.Learned = &Learned{Steps: walkSteps[:3]}
	case e.Step.Agent && luck < 20:
		m.Task = "task"
	case e.Step.Step == "erase_devices":
		w.wiped = true
	}
	w.send(m)
}

func (w *flowWalk) act() {
	switch luck := w.random.IntN(30); {
	case luck == 0:
		w.effects = nil
		w.env.Self.Incarnation++
		w.send(Activated{})
	case luck > 2 && len(w.effects) > 0:
		w.answer()
	case luck > 6 && w.n.Paused != nil:
		w.send(BootProgress{Stage: BootRamdisk})
		w.send(ContinueInspection{})
		w.send(Lookup{Token: "t"})
		w.send(Heartbeat{Callback: "https://192.0.2.10:9999", Token: "t"})
	default:
		var steps []StepSpec
		for _, k := range w.random.Perm(len(walkSteps))[:3] {
			st := walkSteps[k]
			st.Kept, st.Reboot = false, false // only the agent can say so
			steps = append(steps, st)
		}
		w.send(SetMaintenance{})
		w.send(SetProvision{Verb: Verbs()[w.random.IntN(len(verbs))], RescuePassword: "x", CleanSteps: steps, DeploySteps: steps, ServiceSteps: steps})
	}
}

// Whatever happened before, a flow whose agent falls silent ends by itself or waits for a person, and abort ends that wait.
func TestRandomFlowsEnd(t *testing.T) {
	seen := map[State]bool{}
	for seed := range uint64(90) {
		w := &flowWalk{story: newStory(), t: t, random: rand.New(rand.NewPCG(seed, 0))}
		w.env.Facts.Drivers, w.env.Facts.Findings = maps.Clone(RealDrivers), &Findings{}
		maps.Copy(w.env.Facts.Drivers, MoreDrivers)
		w.n = w.fresh("ipmi")
		w.n.ProvisionState, w.n.DisablePowerOff = Manageable, seed%5 == 0
		maps.Copy(w.n.Interfaces, map[string]string{"deploy": []string{"direct", "direct", "ramdisk"}[seed%3], "inspect": "agent", "rescue": "agent"})
		for range 300 {
			w.act()
			seen[w.n.ProvisionState] = true
		}
		for turns := 0; w.n.Intent != nil || w.n.Paused != nil; turns++ {
			w.must(turns < 200, "the flow does not end")
			switch {
			case len(w.effects) > 0:
				w.answer()
			case fsm[w.n.ProvisionState].Hold:
				w.send(SetProvision{Verb: "abort"})
			default:
				w.must(w.n.Intent == nil, "an intent without an effect")
				w.env.Now = w.env.Now.Add(time.Hour)
				w.send(Activated{})
			}
		}
	}
	if len(seen) != len(fsm)-2 { // all but enroll and verifying
		t.Errorf("the walks reached only %v", seen)
	}
}
