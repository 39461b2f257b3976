// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"fmt"
	"slices"
	"sync/atomic"

	"ferrite/cluster"
	"ferrite/cluster/command"
	"ferrite/internal/errcode"
	"ferrite/node"
)

// Placement says who should own a node: a View of the members, and the node's key in it.
type Placement struct {
	view    atomic.Pointer[cluster.View]
	known   atomic.Pointer[cluster.View] // gossip's View, before the log has confirmed it; nil = same as view
	old     atomic.Bool                  // view is frozen, or the gossip is wrong: see mine
	unseen  atomic.Pointer[unseenLeader] // nil = there is none
	self    string
	drivers node.Drivers // that know the addresses of BMCs
}

// Alone is the View of a cluster of one.
func Alone(name, group string, incarnation uint64, drivers node.Drivers) *Placement {
	p := &Placement{self: name, drivers: drivers}
	p.view.Store(cluster.NewView(0, []cluster.Member{{Name: name, Group: group, Incarnation: incarnation}}))
	return p
}

// View is the one that places nodes.
func (p *Placement) View() *cluster.View { return p.view.Load() }

// Set installs the View that places nodes. Once a Follower runs, only the Follower calls it.
func (p *Placement) Set(v *cluster.View) { p.view.Store(v) }

// Frozen reports whether the View may be stale: the log is unreachable, or gossip is wrong (S7).
func (p *Placement) Frozen() bool { return p.old.Load() }

// Key is what is hashed: the BMC's address where there is one, so that nodes behind one BMC share an owner and a
// session (S15); else the UUID.
func (p *Placement) Key(n *node.Node) string {
	if at := p.drivers.Endpoint(n); at != "" {
		return at
	}
	return n.UUID
}

// Owner is the member that should own a node, "" = nobody serves its group and drivers. An operation under way stays with its owner
// while that lives and has contact to the log: neither a join nor a drain takes a node in mid-operation (S4). A cordoned
// member keeps what it had.
func (p *Placement) Owner(n *node.Node) string {
	v := p.view.Load()
	if n.Intent != nil {
		if m, ok := v.Find(n.Intent.Owner.Name); ok && m.Incarnation == n.Intent.Owner.Incarnation && !m.Cut {
			return m.Name
		}
	}
	if name := p.hashed(Among(v, n), n); name != "" {
		return name
	}
	return p.standIn(v, n)
}

// hashed names the member of a View that gets a node by its key; "" = none takes it.
func (p *Placement) hashed(v *cluster.View, n *node.Node) string {
	key := n.UUID
	if len(v.Members) != 1 || v.Members[0].Cordoned { // else every key has the same owner, and parsing the address is wasted
		key = p.Key(n)
	}
	if m, ok := v.Holder(key, n.ConductorGroup, uint64(n.Created)); ok {
		return m.Name
	}
	m, _ := v.Owner(key, n.ConductorGroup)
	return m.Name
}

// Successor names the conductor that would own a node without this one; "" = none.
func (p *Placement) Successor(n *node.Node) string {
	m, _ := Among(p.View(), n).OwnerWithout(p.self, p.Key(n), n.ConductorGroup)
	return m.Name
}

// OnlyHere reports whether this conductor has a node's group and drivers, and no other one would take the node.
func (p *Placement) OnlyHere(n *node.Node) bool {
	self, able := Among(p.View(), n).Find(p.self)
	return able && self.Group == n.ConductorGroup && p.Successor(n) == ""
}

// Mine is what S3 calls wanted. Under a stale View another conductor's operation is not: its owner may have joined since (S4, S7).
func (p *Placement) Mine(n *node.Node) bool {
	runsElsewhere := n.Intent != nil && n.Intent.Owner.Name != p.self
	waitsElsewhere := n.Paused != nil && n.Owner.Name != p.self
	if (runsElsewhere || waitsElsewhere) && p.old.Load() {
		return false
	}
	return p.Owner(n) == p.self
}

// Newest is the View that the gossip has now.
func (p *Placement) Newest() *cluster.View {
	if v := p.known.Load(); v != nil {
		return v
	}
	return p.view.Load()
}

// answers reports whether a member that places nodes is still reachable.
func (p *Placement) answers(m cluster.Member) bool {
	now, ok := p.Newest().Find(m.Name)
	return ok && now.Incarnation == m.Incarnation && !now.Cut
}

// Members returns the live conductors that have contact with the log's leader.
func (p *Placement) Members() (out []node.Owner) {
	for _, m := range p.view.Load().Members {
		if !m.Cut {
			out = append(out, node.Owner{Name: m.Name, Incarnation: m.Incarnation})
		}
	}
	return out
}

// serves reports whether a living conductor has a node's group and drivers, whether it takes nodes at the moment or not.
func (p *Placement) serves(n *node.Node) bool {
	return slices.ContainsFunc(Among(p.View(), n).Members, func(m cluster.Member) bool { return m.Group == n.ConductorGroup })
}

// Unserved is Ironic's refusal of a request for a node whose group or drivers no living conductor has: the others leave such nodes
// alone, and most likely do not reach their BMCs. nil = the node is served, or still has its conductor.
func (p *Placement) Unserved(op string, n *node.Node) error {
	if p.Owner(n) != "" || p.serves(n) {
		return nil
	}
	return p.noConductor(op, n)
}

// noConductor is that refusal. It names what the living conductors lack.
func (p *Placement) noConductor(op string, n *node.Node) error {
	v := p.View()
	refusal := node.NoConductor(op, n)
	down := Among(v, n).Absent
	lacking := Lacking(v, n)

	switch {
	case len(down) == 0:
	case lacking == "":
		refusal.Text += " The node is left alone, because " + awaited(down) + "."
	default:
		refusal.Text = fmt.Sprintf("No valid host was found. Reason: The running conductors of conductor group %q "+
			"with driver %s lack the node's %s; %s.", n.ConductorGroup, n.Driver, lacking, awaited(down))
	}
	return refusal
}

// PartsDiffer is the refusal of a flow with parts that drivers declare, while a conductor that may take the node over declares others,
// as in a rolling upgrade. nil = no conductor does.
func (p *Placement) PartsDiffer(n *node.Node) error {
	v := p.Newest()
	self, _ := v.Find(p.self)
	for _, m := range Among(v, n).Members {
		if m.FlowParts != self.FlowParts && m.Group == n.ConductorGroup && !m.Draining {
			return &node.Error{
				Op: node.SetProvision{}.MsgName(), Node: n.UUID, Kind: node.Unavailable, Outcome: node.NotDone, Err: command.ErrOlderOwner,
				Code: errcode.UpgradeUnfinished,
				Text: fmt.Sprintf("The drivers of node %s add actions to its flows, and conductor %s has another version or other settings for them", n.UUID, m.Name),
			}
		}
	}
	return nil
}

// Groups returns the conductor groups that are served.
func (p *Placement) Groups() (out []string) {
	for _, m := range p.view.Load().Members {
		if !slices.Contains(out, m.Group) {
			out = append(out, m.Group)
		}
	}
	return out
}
