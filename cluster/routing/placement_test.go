// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"ferrite/bmc/ipmi"
	"ferrite/cluster"
	"ferrite/cluster/command"
	"ferrite/node"
)

// skills are what the driver of the tests' nodes can do: their BMCs' addresses place them.
var skills = node.Drivers{"ipmitool": &ipmi.Skills}

func TestPlacement(t *testing.T) { // S3, S15
	bmc := func(uuid, address string) *node.Node {
		return &node.Node{UUID: uuid, Interfaces: map[string]string{"power": "ipmitool"}, DriverInfo: map[string]any{"ipmi_address": address}}
	}
	one := Alone("c1", "hall-a", 7, skills)
	if n := bmc("a", "192.0.2.1"); one.Mine(n) {
		t.Error("a node of another group is mine")
	}
	n := bmc("a", "192.0.2.1")
	if n.ConductorGroup = "hall-a"; !one.Mine(n) || one.Owner(n) != "c1" {
		t.Error("a node of the group of the only conductor is not its own")
	}
	many := &Placement{self: "c1", drivers: skills}
	many.view.Store(cluster.NewView(1, []cluster.Member{{Name: "c1"}, {Name: "c2"}, {Name: "c3"}}))
	owners := map[string]bool{}
	for i := range 50 {
		a := bmc(string(rune('A'+i)), "192.0.2.9")
		owners[many.Owner(a)] = true
	}
	if len(owners) != 1 {
		t.Errorf("nodes behind one BMC are owned by %v", owners)
	}
	clear(owners)
	for i := range 50 {
		owners[many.Owner(&node.Node{UUID: string(rune('A' + i))})] = true
	}
	if len(owners) != 3 {
		t.Errorf("nodes without a BMC are owned by %v, wanted all three", owners)
	}
}

// An operation stays with its owner while the owner is alive and reaches the log's leader, even if placement prefers another (S4, S7).
func TestOperationsStayWithTheirOwner(t *testing.T) {
	p := &Placement{self: "c1", drivers: skills}
	see := func(c2 cluster.Member) {
		c2.Name = "c2"
		p.view.Store(cluster.NewView(1, []cluster.Member{{Name: "c1", Incarnation: 1}, c2}))
	}
	see(cluster.Member{Incarnation: 2})
	n := &node.Node{}
	for i := 0; p.Owner(n) != "c1"; i++ { // one that c1 should own
		n.UUID = string(rune('A' + i))
	}
	n.Owner = node.Owner{Name: "c2", Incarnation: 2}
	n.Intent = &node.Intent{ID: "op", Owner: n.Owner}
	for what, row := range map[string]struct {
		c2   cluster.Member
		want string
	}{
		"alive":              {cluster.Member{Incarnation: 2}, "c2"},
		"draining":           {cluster.Member{Incarnation: 2, Draining: true}, "c2"},
		"another process":    {cluster.Member{Incarnation: 3}, "c1"},
		"without the leader": {cluster.Member{Incarnation: 2, Cut: true}, "c1"},
	} {
		see(row.c2)
		if got := p.Owner(n); got != row.want {
			t.Errorf("%s: the operation is %s's, wanted %s", what, got, row.want)
		}
	}
	n.Intent = nil
	see(cluster.Member{Incarnation: 2})
	if got := p.Owner(n); got != "c1" {
		t.Errorf("an idle node is %s's", got)
	}
}

// A cordoned member keeps exactly what it had, even as other members write, join and leave, and gets nothing new.
func TestACordonedMemberKeepsWhatItHas(t *testing.T) {
	p := &Placement{self: "c1", drivers: skills}
	seq := uint64(0)
	see := func(ms ...cluster.Member) {
		seq++
		p.view.Store(cluster.NewView(seq, ms))
	}
	c1, c2, c3, c4 := cluster.Member{Name: "c1"}, cluster.Member{Name: "c2"}, cluster.Member{Name: "c3"}, cluster.Member{Name: "c4"}
	var nodes []*node.Node
	for i := range 60 { // their last writer is somebody else: they moved while they were idle
		nodes = append(nodes, &node.Node{UUID: string(rune('A' + i)), Created: node.Rev(i + 1), Owner: node.Owner{Name: []string{"c1", "c2", "c3"}[i%3]}})
	}
	has := func(name string) map[string]bool {
		out := map[string]bool{}
		for _, n := range nodes {
			if p.Owner(n) == name {
				out[n.UUID] = true
			}
		}
		return out
	}
	cordon := func(m *cluster.Member) {
		m.Kept = p.view.Load().Hold(m.Name, 60)
		m.Cordoned = true
	}
	see(c1, c2, c3)
	had := has("c2")
	cordon(&c2)
	same := func(when string) {
		t.Helper()
		if got := has("c2"); !maps.Equal(got, had) {
			t.Errorf("%s: it has %d nodes, wanted the %d that it had: %v, %v", when, len(got), len(had), got, had)
		}
	}
	see(c1, c2, c3)
	same("cordoned")
	see(c1, c2)
	same("another one died")
	see(c1, c2, c3, c4)
	same("another one joined")
	third := has("c3")
	cordon(&c3)
	see(c1, c2, c3, c4)
	same("another one is cordoned too")
	if got := has("c3"); !maps.Equal(got, third) {
		t.Errorf("the second one has %d nodes, wanted %d", len(got), len(third))
	}
	for i := range 60 {
		for _, created := range []node.Rev{0, 61} {
			if to := p.Owner(&node.Node{UUID: string(rune('A' + i)), Created: created, Owner: node.Owner{Name: "c2"}}); to != "c1" && to != "c4" {
				t.Fatalf("a new node goes to %s", to)
			}
		}
	}
	c2.Draining = true
	see(c1, c2, c3, c4)
	if got := has("c2"); len(got) != 0 {
		t.Errorf("it drains and has %d nodes", len(got))
	}
}

// A conductor that has lost contact to the log, and has it again, has an old View for a moment: it takes no operation of a conductor that it does
// not know (S4, S7).
func TestAnOldViewTakesNoOperation(t *testing.T) {
	p := &Placement{self: "c1", drivers: skills}
	p.view.Store(cluster.NewView(1, []cluster.Member{{Name: "c1", Incarnation: 1}}))
	n := &node.Node{UUID: "a"}
	under := func(name string, incarnation uint64) *node.Node {
		x := n.Clone()
		x.Owner = node.Owner{Name: name, Incarnation: incarnation}
		x.Intent = &node.Intent{ID: "op", Owner: x.Owner}
		return x
	}
	for _, old := range []bool{false, true} {
		p.old.Store(old)
		if !p.Mine(n) || !p.Mine(under("c1", 1)) || !p.Mine(under("c1", 7)) {
			t.Errorf("old %v: an idle node, or an operation of this name, is not wanted", old)
		}
		if got := p.Mine(under("c2", 2)); got == old {
			t.Errorf("old %v: an operation of another one is wanted: %v", old, got)
		}
	}
}

// A member that is dead is known at once, while the View that places nodes is still the one before (S7).
func TestTheNewestViewMayBeAheadOfTheOneThatPlacesNodes(t *testing.T) {
	p := Alone("c2", "", 2, skills)
	both := cluster.NewView(1, []cluster.Member{{Name: "c1", Incarnation: 1}, {Name: "c2", Incarnation: 2}})
	p.Set(both)
	if p.Newest() != both {
		t.Error("the newest View is not the one that places nodes, and there is no other")
	}
	alone := cluster.NewView(2, both.Members[1:])
	p.known.Store(alone)
	if p.Newest() != alone || p.View() != both {
		t.Errorf("the newest View has %v, nodes are placed by %v", p.Newest().Members, p.View().Members)
	}
	if p.answers(both.Members[0]) {
		t.Error("who is dead still counts as one that answers")
	}
}

func TestFlowsWithDeclaredPartsWaitForConductorsThatMayTakeThemOver(t *testing.T) {
	for other, waits := range map[cluster.Member]bool{
		{FlowParts: "same"}:  false,
		{}:                   true, // its drivers declare none
		{FlowParts: "newer"}: true,
		{Joining: true}:      true,
		{Cordoned: true}:     true,
		{Draining: true}:     false,
		{Group: "elsewhere"}: false,
	} {
		other.Name = "c2"
		p := &Placement{self: "c1"}
		p.Set(cluster.NewView(1, []cluster.Member{{Name: "c1", FlowParts: "same"}, other}))
		err := p.PartsDiffer(&node.Node{UUID: "n1"})
		e, refused := errors.AsType[*node.Error](err)
		if refused != waits || refused && (e.Kind != node.Unavailable || !errors.Is(e, command.ErrOlderOwner) || !strings.Contains(e.Text, "conductor c2")) {
			t.Errorf("beside %+v: %v, wanted a temporary refusal: %v", other, err, waits)
		}
	}
}

func TestAStaleViewTakesNoWaitingFlow(t *testing.T) { // S7
	p := Alone("c1", "", 1, skills)
	n := &node.Node{UUID: "a", Paused: &node.Intent{}, Owner: node.Owner{Name: "c2"}}
	for _, stale := range []bool{false, true} {
		p.old.Store(stale)
		if p.Mine(n) == stale {
			t.Errorf("stale = %v, and the node is wanted = %v", stale, p.Mine(n))
		}
	}
}
