// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/redfish"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/memnet"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// These tests run the real drivers against the simulator on a fake clock, with wireRetry for each minute. They count commands: a limit that
// multiplies raises the count, or never ends.
const (
	wireRetry = 4 * time.Second
	wireBMCs  = 24
)

// wireWorld has a node for each simulated BMC, whose machine is on.
func wireWorld(t *testing.T, fleet *sim.Fleet, drivers map[string]*bmc.Driver, describe func(i int, n *node.Node)) (*world, []string) {
	w := newWorld(t, func(c *Config) {
		c.Policy.Valid, c.Policy.ChangeTimeout, c.FirstRead = wireRetry/6, wireRetry/2, wireRetry/60
		for name, d := range drivers {
			d.Poller = nil // no sweep
			d.Caps.PowerSync = false
			c.Drivers[name] = d
		}
	})
	var ids []string
	for i := range wireBMCs {
		fleet.BMC(i).SetPower(true)
		ids = append(ids, w.create(func(n *node.Node) { describe(i, n) }))
	}
	return w, ids
}

// runAll asks every other node for power off and the rest for a boot device, and returns their errors.
func runAll(w *world, ids []string) []string {
	said := make([]chan string, len(ids))
	for i, id := range ids {
		said[i] = make(chan string, 1)
		if i%2 == 0 {
			w.must(id, node.SetPower{Target: node.PowerOff})
			continue
		}
		go func() { _, err := w.do(id, node.SetBootDevice{Device: "pxe"}); said[i] <- fmt.Sprint(err) }()
	}
	errs := make([]string, len(ids))
	for i, id := range ids {
		if i%2 == 0 {
			errs[i] = w.wait(id, "the end", idle).LastError
		} else {
			errs[i] = <-said[i]
		}
	}
	return errs
}

// sequences gives two nodes each of the faults alone, and the others random sequences.
func sequences[T any](faults []T) (all [wireBMCs][]T) {
	chance := rand.New(rand.NewPCG(27, 1))
	for i := range all {
		if i/2 < len(faults) {
			all[i] = faults[i/2 : i/2+1]
			continue
		}
		for range 2 + chance.IntN(5) {
			all[i] = append(all[i], faults[chance.IntN(len(faults))])
		}
	}
	return all
}

// runIPMI runs the operations against BMCs that follow the scripts, and returns the errors and the packets of commands.
func runIPMI(t *testing.T, scripts [wireBMCs][]sim.Reaction, timeouts ...time.Duration) (said []string, sent []int) {
	network := memnet.Use(t)
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = wireBMCs })
	cfg := ipmi.Defaults()
	cfg.CommandRetryTimeout, cfg.BusyDelay, cfg.MinCommandInterval, cfg.Timeouts = wireRetry, wireRetry/60, wireRetry/12, timeouts
	cfg.Listen = func() engine.Socket { return network.ListenUDP() }
	client, err := ipmi.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close(context.Background()) })
	w, ids := wireWorld(t, fleet, map[string]*bmc.Driver{"ipmitool": client.Driver()}, func(i int, n *node.Node) {
		n.DriverInfo = map[string]any{"ipmi_address": fleet.Addr(i).Addr().String(), "ipmi_port": fmt.Sprint(fleet.Addr(i).Port()), "ipmi_username": "admin", "ipmi_password": "password"}
	})
	for i, script := range scripts {
		fleet.BMC(i).SetReactions(script...)
	}
	said = runAll(w, ids)
	for i := range ids {
		sent = append(sent, fleet.BMC(i).Reacted())
	}
	return said, sent
}

func TestIPMIOperationsSendABoundedNumberOfCommands(t *testing.T) { // S9
	bubble.Test(t, func(t *testing.T) {
		scripts := sequences(sim.Reactions())
		said, sent := runIPMI(t, scripts, wireRetry/20, wireRetry/10, wireRetry/5)
		for i, script := range scripts {
			if most := 40; sent[i] > most {
				t.Errorf("%v: %d commands, wanted %d at most: %s", script, sent[i], most, said[i])
			}
		}
	})
}

// No answer times out here. A late one would cause a retransmission and start the pauses anew, which raises the count.
func TestABusyIPMIBMCIsAskedLessAndLessOften(t *testing.T) { // S9
	bubble.Test(t, func(t *testing.T) {
		var scripts [wireBMCs][]sim.Reaction
		for i := range scripts {
			scripts[i] = []sim.Reaction{sim.IsBusy}
		}
		said, sent := runIPMI(t, scripts, 5*wireRetry, 5*wireRetry, 5*wireRetry)
		for i := range scripts {
			if sent[i] > 16 || sent[i] > 1 && !strings.Contains(said[i], "gave up after") || strings.Contains(said[i], "cannot keep boot flags") {
				t.Errorf("%d commands, wanted 16 at most and an error with time and count: %s", sent[i], said[i])
			}
		}
	})
}

func TestRedfishOperationsSendABoundedNumberOfCommands(t *testing.T) { // S9
	slow.Costly(t)
	bubble.Test(t, func(t *testing.T) {
		network := memnet.Use(t)
		fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = wireBMCs })
		server := simtest.Redfish(t, fleet, "")
		cfg := redfish.Defaults()
		cfg.Retry, cfg.Pause, cfg.ReadTimeout = wireRetry, wireRetry/30, wireRetry/2
		cfg.Dial = func(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
			return network.DialContext(ctx, "tcp", to.String())
		}
		client := redfish.New(cfg)
		t.Cleanup(func() { client.Close(context.Background()) })
		w, ids := wireWorld(t, fleet, client.Drivers(), func(i int, n *node.Node) { n.Driver, n.DriverInfo = "redfish", server.DriverInfo(i) })
		scripts := sequences([]simredfish.Mishap{
			simredfish.Unavailable, simredfish.ServerError, simredfish.Unauthorized, simredfish.HangsUp, simredfish.NotReady, simredfish.NeverAnswers,
		})
		var sent [wireBMCs]atomic.Int32
		for i, script := range scripts {
			server.BMC(i).SetMishaps(func(method, path string) simredfish.Mishap {
				if method == http.MethodGet || strings.Contains(path, "Sessions") {
					return ""
				}
				return script[int(sent[i].Add(1)-1)%len(script)]
			})
		}
		for i, said := range runAll(w, ids) {
			const most = 40
			if sent[i].Load() > most {
				t.Errorf("%v: %d commands, wanted %d at most: %s", scripts[i], sent[i].Load(), most, said)
			}
		}
	})
}
