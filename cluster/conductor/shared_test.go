// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
)

// Three nodes of three conductors have one BMC, whose address each writes in another way. Users' commands are carried out and nothing
// else is, on any owner, also when a conductor dies: the records follow the machine, and say why.
func TestAMachineOfSeveralNodesIsSwitchedByPeopleOnly(t *testing.T) { // S15
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		f := simulatedFrom(t, 1, netip.MustParseAddr("127.0.0.1"))
		cs := several(t, 3, func(_ int, c *Config) { c.SyncInterval, c.IPMI.MinCommandInterval = 500*time.Millisecond, 0 })
		agree(t, cs...)
		names := []string{"address", "name", "mapped"}
		for i, at := range []string{"127.0.0.1", "localhost", "::ffff:127.0.0.1"} {
			info := strings.Replace(simulatedNode(f, 0, names[i], ""), `"127.0.0.1"`, fmt.Sprintf("%q", at), 1)
			if code, text := ask(t, cs[0], "POST", "/v1/nodes", info); code != 201 {
				t.Fatalf("%d %s", code, text)
			}
			if code, text := ask(t, cs[0], "PUT", "/v1/nodes/"+names[i]+"/states/provision", `{"target":"manage"}`); code != 202 {
				t.Fatalf("%d %s", code, text)
			}
		}
		all := func(c *Conductor, ok func(*node.Node) bool) func() bool {
			return func() bool {
				n := 0
				c.store.Nodes(nil, func(x *node.Node) bool { n += map[bool]int{true: 1}[ok(x)]; return true })
				return n == len(names)
			}
		}
		testwait.Until(t, "all are managed and know of one another", all(cs[0], func(n *node.Node) bool {
			return n.ProvisionState == node.Manageable && n.Intent == nil && strings.Contains(n.LastError, "is also that of node") && strings.Contains(n.LastError, "and of 1 more")
		}))
		commands := func() (out []string) {
			for _, c := range f.BMC(0).Commands() {
				if name, ok := strings.CutPrefix(c.Name, "chassis control: "); ok {
					out = append(out, name)
				}
			}
			return out
		}
		var wanted []string
		step := func(c *Conductor, name string, state node.PowerState) {
			t.Helper()
			if code, text := ask(t, c, "PUT", "/v1/nodes/"+name+"/states/power", fmt.Sprintf(`{"target":%q}`, state)); code != 202 {
				t.Fatalf("%d %s", code, text)
			}
			wanted = append(wanted, string(state))
			testwait.Until(t, "all records follow "+name, all(c, func(n *node.Node) bool { return n.PowerState == state && n.Intent == nil }))
			polls := f.BMC(0).Polls()
			testwait.Until(t, "the BMC to be read some more", func() bool { return f.BMC(0).Polls() > polls+12 })
			if got := commands(); !slices.Equal(got, wanted) {
				t.Fatalf("the BMC was told %q, people said %q", got, wanted)
			}
		}
		step(cs[0], "address", node.PowerOn)
		step(cs[0], "name", node.PowerOff)
		step(cs[0], "mapped", node.PowerOn)
		die(t, cs[2])
		testwait.Until(t, "its nodes have another conductor", func() bool { return owned(cs[:2]...) == len(names) })
		step(cs[0], "name", node.PowerOff)
		step(cs[1], "address", node.PowerOn)
	})
}

// A conductor that starts knows of machines with two nodes before it reads any, also when the records come from a version that did not
// store resolved addresses.
func TestAConductorStartsWithKnowledgeOfSharedMachines(t *testing.T) { // S15
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		f := simulatedFrom(t, 1, netip.MustParseAddr("127.0.0.1"))
		cfg := settings(t)
		cfg.SyncInterval, cfg.IPMI.MinCommandInterval = 0, 0
		c := start(t, cfg)
		for name, at := range map[string]string{"address": "127.0.0.1", "name": "localhost"} {
			ask(t, c, "POST", "/v1/nodes", strings.Replace(simulatedNode(f, 0, name, ""), `"127.0.0.1"`, fmt.Sprintf("%q", at), 1))
			ask(t, c, "PUT", "/v1/nodes/"+name+"/states/provision", `{"target":"manage"}`)
		}
		old := func(n *node.Node) bool { return n.ProvisionState == node.Manageable && n.Intent == nil }
		testwait.Until(t, "both are managed", func() bool {
			n := 0
			c.store.Nodes(nil, func(x *node.Node) bool { n += map[bool]int{true: 1}[old(x)]; return true })
			return n == 2
		})
		rewrite(t, c, func(n *node.Node) { n.Resolved, n.Shared, n.LastError = "", "", "" })
		if err := c.Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		f.BMC(0).SetPower(true)
		cfg.SyncInterval = 500 * time.Millisecond
		c = start(t, cfg)
		testwait.Until(t, "both records follow the machine", func() bool {
			n := 0
			c.store.Nodes(nil, func(x *node.Node) bool {
				n += map[bool]int{true: 1}[x.PowerState == node.PowerOn && x.Shared != ""]
				return true
			})
			return n == 2
		})
		for _, x := range f.BMC(0).Commands() {
			if strings.HasPrefix(x.Name, "chassis control") {
				t.Errorf("the BMC was told %q", x.Name)
			}
		}
	})
}

// rewrite changes every record behind the conductor's back.
func rewrite(t *testing.T, c *Conductor, change func(*node.Node)) {
	t.Helper()
	var all []*node.Node
	c.store.Nodes(nil, func(n *node.Node) bool { all = append(all, n.Clone()); return true })
	for _, n := range all {
		key := persistence.Key{Kind: persistence.KindNode, ID: n.UUID}
		tx := persistence.Tx{If: []persistence.Cond{{Key: key, Rev: n.Rev}}}
		change(n)
		tx.Put = []persistence.Put{{Key: key, Value: n, Uniq: []string{"name/" + n.Name}}}
		if _, err := c.store.Commit(t.Context(), tx); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAHostNameThatWasNeverReadDoesNotHideAMachineInUse(t *testing.T) { // G2, H2
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		f := simulatedFrom(t, 1, netip.MustParseAddr("127.0.0.1"))
		f.BMC(0).SetPower(true)
		cfg := settings(t)
		cfg.SyncInterval, cfg.IPMI.MinCommandInterval = 0, 0
		c := start(t, cfg)
		ask(t, c, "POST", "/v1/nodes", simulatedNode(f, 0, "prod", ""))
		rewrite(t, c, func(n *node.Node) { n.ProvisionState, n.PowerState = node.Active, node.PowerOn })
		ask(t, c, "POST", "/v1/nodes", strings.Replace(simulatedNode(f, 0, "second", ""), `"127.0.0.1"`, `"localhost"`, 1))

		if code, text := ask(t, c, "PUT", "/v1/nodes/second/states/power", `{"target":"power off"}`); code != 202 {
			t.Fatalf("%d %s", code, text)
		}
		var shown string
		testwait.Until(t, "the request has ended", func() bool {
			_, shown = ask(t, c, "GET", "/v1/nodes/second/states", "")
			return strings.Contains(shown, `"target_power_state":null`)
		})
		if !strings.Contains(shown, "has the same machine. The machine is in use.") {
			t.Errorf("the node does not report the refusal: %s", shown)
		}
		for _, x := range f.BMC(0).Commands() {
			if strings.HasPrefix(x.Name, "chassis control") {
				t.Errorf("the BMC got %q", x.Name)
			}
		}
	})
}
