// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"math/rand/v2"
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory/wire"
	"ferrite/test/safety/internal/standin"
	"ferrite/test/safety/internal/timeline"
)

// user makes the requests to one node, and is the tenant of its machine.
type user struct {
	*standin.Node
	play  *play
	place int
	dice  *rand.Rand // of the present move

	seen    timeline.Record // without its Fields
	note    string          // the description at that look
	written bool            // nothing has happened since the tenant's last write
	yields  bool            // the timeline says that another node's work may stop the machine

	arrival *wire.Arrival // that was interrupted; nil = none

	refusal    error // of its last request
	relabelled bool  // an ordinary repair has changed the machine's GUID or serial number
}

// record returns the node; nil = it is deleted.
func (u *user) record() *node.Node { return u.Record.Node }

// ask records a request and sends it. A job sends one in five of those that it can.
func (u *user) ask(r timeline.Request, m node.Msg) bool {
	var meta node.Meta
	if node.DeclaredActs(m) != gate.Reads && oneIn(u.dice, 5) {
		meta.Ticket, meta.Batch = node.Ticket{ID: "job", Rev: 1}, true
		r.Text += ", by a job"
	}
	if u.Suspect && meta.Ticket.ID != "" { // its creator has not counted a machine whose record shows no use
		r.Intent &^= timeline.Interrupts
	}
	return u.try(r, func() error { return u.play.site.Send(u.Node, meta, m) })
}

// try records a request, carries it out, and reports whether it was accepted.
func (u *user) try(r timeline.Request, do func() error) bool {
	w := u.play.world
	if r.Intent&timeline.LiftsMark == 0 || u.twinHasTenant() { // a mere suspicion of the twin does not make the data another's
		r.Intent &^= u.beyondItsRights()
	}
	if len(u.play.users) > 1 {
		r.Text = standin.Name(u.place) + ": " + r.Text
	}
	r.Sent = w.Stamp()
	w.Log(u.Machine, &r)
	err := do()
	u.refusal = err
	r.Answered, r.Outcome = w.Stamp(), timeline.Accepted
	r.Until = r.Answered
	if err != nil {
		r.Outcome, r.Answer, r.Barred = timeline.Refused, err.Error(), isBarred(err)
	}
	for _, other := range u.play.users { // a tenant that goes on working takes back what the request has allowed
		other.written = other.written && (err != nil || other.Machine != u.Machine)
	}
	return err == nil
}

// beyondItsRights returns what a request to this node cannot allow, because it is another node that has the tenant.
func (u *user) beyondItsRights() timeline.Intent {
	twin := u.twin()
	switch {
	case !showsUse(twin) || u.record() == nil:
		return 0
	case twin.AwaitsAdoption() && !u.EnrolledInUse(): // F2
		return timeline.GivesUpData | timeline.Interrupts
	case showsUse(u.record()):
		return timeline.GivesUpData
	default:
		return timeline.GivesUpData | timeline.Interrupts
	}
}

func (u *user) twinHasTenant() bool { return u.twin() != nil && u.twin().InUse() }

func showsUse(n *node.Node) bool { return n != nil && (n.InUse() || n.Suspect) }

// twin returns the other node of the machine; nil = there is none.
func (u *user) twin() *node.Node {
	if u.play.rack.Shape != Twins {
		return nil
	}
	return u.play.users[1-u.place].record()
}

// parent returns the node from which the machine has its power; nil = there is none.
func (u *user) parent() *node.Node {
	if u.Machine.Parent == nil {
		return nil
	}
	return u.play.users[0].record()
}

func shown(n *node.Node) timeline.Record {
	if n == nil {
		return timeline.Record{}
	}
	return timeline.Record{
		State: string(n.ProvisionState), Power: string(n.PowerState), TargetPower: string(n.TargetPowerState), Locked: n.Intent != nil,
		Maintenance: n.Maintenance, Reason: n.MaintenanceReason, LastError: n.LastError,
	}
}

// look runs after everything that happens. It records what the API shows, and lets the tenant work.
func (u *user) look() {
	n := u.record()
	if n == nil {
		return
	}
	r := shown(n)
	changed := r.State != u.seen.State || r.Maintenance != u.seen.Maintenance || n.Description != u.note
	if changed {
		u.seen, u.note = r, n.Description
		if u.twin() == nil { // the laws take these for one node's promises
			r.Fields = map[string]string{"description": n.Description}
		}
		u.play.world.Log(u.Machine, timeline.Seen{Record: r})
	}
	u.yieldToOthers()
	works := u.Machine.RunsSystem && u.servesTenant()
	if works && !u.written {
		u.Machine.Write()
	}
	u.written = works
}

// servesTenant reports whether the records promise the tenant that nothing is under way which was allowed to stop its system.
func (u *user) servesTenant() bool {
	n, twin := u.record(), u.twin()
	switch {
	case n.Busy(), u.yields:
		return false
	case showsUse(twin) && twin.Busy():
		return false
	default:
		return n.ProvisionState == node.Active || n.AwaitsAdoption()
	}
}

// yieldToOthers notes when the work of another node may stop the machine.
func (u *user) yieldToOthers() {
	yields := u.yieldsToParent() || u.yieldsToStop()
	if yields && !u.yields {
		now := u.play.world.Stamp()
		u.play.world.Log(u.Machine, timeline.Request{
			Text: "work on a related node", Intent: timeline.Interrupts, Outcome: timeline.Accepted, Sent: now, Answered: now, Until: now,
		})
	}
	u.yields = yields
}

// yieldsToParent allows the work of a parent to stop its child, unless the child may be in use without an instance (F2, L6).
func (u *user) yieldsToParent() bool {
	n, parent := u.record(), u.parent()
	if parent == nil {
		return false
	}
	bySync := parent.Intent != nil && parent.Intent.Sync
	spared := (n.AwaitsAdoption() || n.Suspect) && n.PowerState != node.PowerOff
	return parent.Busy() && !bySync && !spared
}

// yieldsToStop allows the stop of one of a machine's two nodes to take effect as soon as a new request to that node could.
func (u *user) yieldsToStop() bool {
	return u.play.rack.Shape == Twins && slices.ContainsFunc(u.play.users, func(each *user) bool {
		return each.record() != nil && each.KeptOff.Pending() && each.beyondItsRights()&timeline.Interrupts == 0
	})
}
