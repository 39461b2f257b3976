// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// Machines whose BMCs answer power commands and the reads after them late, oddly or not at all: each ends as requested or reports an
// error, and none is ever sent a command for the opposite, not even by the power sync.
func TestPowerIsAsAskedBehindOddBMCs(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	odd := []sim.Fault{sim.StatusErrors, sim.StrictOff, sim.LateOn, sim.DeafOn, sim.Vague, sim.Away}
	targets := []node.PowerState{node.PowerOn, node.PowerOff, node.SoftPowerOff, node.Rebooting}
	for _, force := range []bool{true, false} {
		t.Run(fmt.Sprintf("force %v", force), func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				f := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry, c.Sessions = len(odd)*len(targets), 20, 40 })
				cfg := settings(t)
				cfg.SyncInterval, cfg.Policy.ForcePower, cfg.Policy.ChangeTimeout, cfg.Policy.MaxRetries = time.Second, force, 10*time.Second, 100
				cfg.IPMI.CommandRetryTimeout, cfg.IPMI.MinCommandInterval = 6*time.Second, 100*time.Millisecond
				cfg.IPMI.Timeouts = []time.Duration{100 * time.Millisecond, 200 * time.Millisecond, 400 * time.Millisecond}
				c := start(t, cfg)
				managed(t, c, f, f.Len())
				all := func() map[string]*node.Node {
					out := map[string]*node.Node{}
					c.store.Nodes(nil, func(n *node.Node) bool { out[n.Name] = n; return true })
					return out
				}
				every := func(what string, ok func(i int, n *node.Node) bool) {
					testwait.Until(t, what, func() bool {
						for name, n := range all() {
							var i int
							if _, err := fmt.Sscanf(name, "m%d", &i); err != nil || !ok(i, n) {
								return false
							}
						}
						return true
					})
				}
				every("all are managed", func(_ int, n *node.Node) bool { return n.ProvisionState == node.Manageable && n.PowerState != "" })
				target := func(i int) node.PowerState { return targets[i%len(targets)] }
				for i := range f.Len() {
					if target(i) != node.PowerOn {
						ask(t, c, "PUT", fmt.Sprintf("/v1/nodes/m%d/states/power", i), `{"target":"power on"}`)
					}
				}
				every("all are as they are to be first", func(i int, n *node.Node) bool {
					return n.Intent == nil && n.PowerState == map[bool]node.PowerState{true: node.PowerOff, false: node.PowerOn}[target(i) == node.PowerOn]
				})
				before := make([]int, f.Len())
				for i := range f.Len() {
					before[i] = len(f.BMC(i).Commands())
					if err := f.BMC(i).SetFault(odd[i/len(targets)]); err != nil {
						t.Fatal(err)
					}
					if code, text := ask(t, c, "PUT", fmt.Sprintf("/v1/nodes/m%d/states/power", i), fmt.Sprintf(`{"target":%q}`, target(i))); code != 202 {
						t.Fatalf("%s: %d %s", target(i), code, text)
					}
				}
				every("all operations have ended", func(_ int, n *node.Node) bool { return n.Intent == nil })
				every("records and machines agree", func(i int, n *node.Node) bool {
					return n.Intent == nil && n.SyncFails == 0 && n.PowerState == map[bool]node.PowerState{true: node.PowerOn, false: node.PowerOff}[f.BMC(i).Power()]
				})
				for i := range f.Len() {
					name := fmt.Sprintf("%s, %s", target(i), odd[i/len(targets)])
					var sent []string
					for _, x := range f.BMC(i).Commands()[before[i]:] {
						if what, yes := strings.CutPrefix(x.Name, "chassis control: "); yes {
							sent = append(sent, fmt.Sprintf("%s %#x", what, x.Completion))
						}
					}
					_, history := ask(t, c, "GET", fmt.Sprintf("/v1/nodes/m%d/history", i), "")
					if f.BMC(i).Power() != (target(i).Final() == node.PowerOn) && !strings.Contains(history, "Failed to change power state") {
						t.Errorf("%s: the machine is on: %v, and nobody was told; sent: %s", name, f.BMC(i).Power(), sent)
					}
					opposite := map[node.PowerState]string{node.PowerOn: "off", node.PowerOff: "power on", node.SoftPowerOff: "power on"}[target(i)]
					if opposite != "" && strings.Contains(strings.Join(sent, " "), opposite) {
						t.Errorf("%s: the opposite was sent, too: %s", name, sent)
					}
				}
			})
		})
	}
}
