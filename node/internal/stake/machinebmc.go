// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/gate"
)

// bmcSighting is the answer of a BMC beside the record of its node.
type bmcSighting struct {
	Sighting
	known node.KnownMachine

	// These lack the values that many machines have, which neither agree nor contradict.
	was, is, former node.Identity
}

func newBMCSighting(s Sighting) *bmcSighting {
	b := &bmcSighting{Sighting: s, known: s.Node.Machine.Copy()}
	b.was = s.Drivers.Distinctive(s.Node, b.known.Identity, s.Holders)
	b.is = s.Drivers.Distinctive(s.Node, s.Identity, s.Holders)
	if b.known.Former != nil {
		b.former = *b.known.Former
	}
	return b
}

// verdict is the table "Which machine answers" of invariant I5. The first row that fits decides.
func (b *bmcSighting) verdict() Verdict {
	owners := those(b.Holders, b.belongsTo)
	looksOwn := !b.contradicts() || b.resemblesOwn()

	switch why, byMAC := b.repair(), those(b.Holders, b.hasBMC); {
	case len(byMAC) > 0: // row 2, where the other values tell nothing
		return takenFrom(byMAC...)
	case b.is.IsEmpty(): // row 1, for lack of anything to compare
		return Verdict{Row: Unconfirmed}
	case b.keepsUniqueGUID(), looksOwn && len(owners) == 0: // row 1
		return Verdict{Row: Own}
	case len(owners) > 0: // row 2
		return takenFrom(owners...)
	case why != "": // row 3
		return Verdict{Row: Repair, Why: why}
	default: // row 4
		return Verdict{Row: Unknown}
	}
}

// hasBMC reports whether the BMC has the MAC address of another node's, and not the node's own.
func (b *bmcSighting) hasBMC(h *node.Node) bool {
	changed := b.HasMAC() && b.known.HasMAC() && b.MAC != b.known.MAC
	learnedFirst := b.Drivers.EndpointOf(h) == b.Drivers.EndpointOf(b.Node) && !b.isWarned() // the nodes of one BMC get its next address in turn
	holdsIt := h.Machine.MAC == b.MAC && !gaveUp(h)
	return changed && holdsIt && !learnedFirst
}

// isWarned reports whether the record gives a reason to expect another machine.
func (b *bmcSighting) isWarned() bool { return b.known.Readdressed || b.known.Other != nil }

// keepsUniqueGUID reports whether the machine has the node's GUID, and no other machine has.
func (b *bmcSighting) keepsUniqueGUID() bool {
	guid := node.Identity{GUID: b.was.GUID}
	hasItToo := func(h *node.Node) bool {
		secondNode := b.companions(b.Node, h) && !h.Machine.Conflicts(b.was)
		mayHaveGotIt := b.wasSentTo(h) && h.Machine.Shares(b.is)
		return (h.Machine.Shares(guid) || mayHaveGotIt) && !secondNode
	}
	return guid.Shares(b.is) && !slices.ContainsFunc(b.Holders, hasItToo)
}

// contradicts reports whether the record describes another machine. Two protocols may spell one machine differently, so after a change
// of the driver, both the host and the serial number must differ.
func (b *bmcSighting) contradicts() bool {
	if !b.known.IsEmpty() {
		return b.was.Conflicts(b.is)
	}
	before, _, _ := strings.Cut(b.known.Left, " ")
	host, _ := b.Drivers.WhereIs(b.Node)
	return b.known.Left != "" && before != host && b.former.Changes(b.is).Serial != ""
}

// resemblesOwn reports whether a machine that no other node has shows a value that the node has or had.
func (b *bmcSighting) resemblesOwn() bool {
	drawn := b.known.Drawn && b.Drawn
	byBMC := b.was.Shares(b.is) || b.former.IsSame(b.is)
	byAgent := b.known.Agent != nil && b.is.Shares(node.Identity{Serial: b.known.Agent.Serial})
	return byBMC || byAgent || drawn
}

// belongsTo reports whether the machine is that of another node, which would lose something.
func (b *bmcSighting) belongsTo(h *node.Node) bool {
	fittedHere := b.known.Repaired || b.ShowsPort() // otherwise only its address may have moved
	mayBeSpare := gaveUp(h) && b.Power != node.PowerOn && fittedHere
	switch {
	case mayBeSpare && !b.was.Shares(b.is): // with an equal value, it would pass without a proof
		return false
	case !b.known.IsEmpty():
		news := b.known.Changes(b.is)
		if b.known.Restless {
			news.GUID = b.is.GUID
		}
		sharedSerial := h.Machine.Former != nil && h.Machine.Former.Shares(node.Identity{Serial: b.known.Serial})
		if sharedSerial && !b.companions(b.Node, h) { // the machines of one blade get the next number together
			news.Serial = ""
		}
		return b.isRecordedBy(h, news) && !b.follows(h)
	case b.contradicts():
		return b.isRecordedBy(h, b.former.Changes(b.is))
	default:
		return b.belongsAtFirstSight(h)
	}
}

// belongsAtFirstSight has no record to go by, so two sound machines may merely have equal values.
func (b *bmcSighting) belongsAtFirstSight(h *node.Node) bool {
	if b.companions(b.Node, h) || !b.heeds(h, false) || b.former.Shares(b.is) {
		return false
	}

	recorded := h.Machine.Identity
	if !h.Machine.LastIdentity().Shares(b.is) && h.Machine.Former != nil {
		recorded = *h.Machine.Former
	}
	onlyGUID := recorded.Shares(b.is) && recorded.Changes(b.Identity).Serial != "" // a whole rack may have it
	if onlyGUID || !b.isRecordedBy(h, b.is) {
		return false
	}

	d, guid := b.Drivers, node.Identity{GUID: b.is.GUID}
	switch other := h.OtherMachine(); {
	case other != nil && h.Machine.Shares(guid) && !other.Shares(guid):
		return true
	case b.sameProtocol(h) && h.Machine.Shares(b.is) && h.Machine.Conflicts(b.Identity): // as in a chassis with one serial number
		return false
	case other != nil:
		return true
	case h.LostMachine():
		return Occupied(h)
	default: // its BMC may have a second address, or a new one that it has yet to miss
		return Occupied(h) && !b.Node.InUse() && d.EndpointOf(h) != d.EndpointOf(b.Node)
	}
}

// isRecordedBy reports whether another node knows its machine by one of some values.
func (b *bmcSighting) isRecordedBy(h *node.Node, values node.Identity) bool {
	matches := func(recorded node.Identity) bool {
		// An update may give a whole rack one GUID. The serial numbers then still tell the machines apart.
		otherSerial := b.sameProtocol(h) && recorded.Changes(b.is).Serial != ""
		looksOwn := b.known.Shares(node.Identity{Serial: b.Serial}) || b.ShowsPort()
		toldApart := otherSerial && looksOwn && !b.wasSentTo(h)
		return recorded.Shares(values) && !toldApart
	}
	// A board that still runs was not replaced: its node has taken another machine for a repair. If that is this node's
	// machine, even a port proves nothing, because a BMC may list a card that has moved on.
	fittedHere := (b.ShowsPort() || b.known.Repaired) && !h.Machine.Shares(b.was)
	runsElsewhere := b.Power != node.PowerOff && !fittedHere
	repaired := h.Machine.AwaitsProof() || h.Machine.Standing == node.BoardProven
	mistaken := repaired && h.Machine.Former != nil && runsElsewhere
	return matches(h.Machine.LastIdentity()) || mistaken && Occupied(h) && matches(*h.Machine.Former)
}

// wasSentTo reports whether an operator has given the node the address at which another node finds its own machine.
func (b *bmcSighting) wasSentTo(h *node.Node) bool {
	settled := h.OtherMachine() == nil && !h.Machine.Readdressed
	return b.known.Readdressed && b.companions(b.Node, h) && settled
}

func (b *bmcSighting) sameProtocol(h *node.Node) bool {
	return h.Machine.Source == b.Drivers.SourceOf(b.Node)
}

// follows reports whether a second node of the node's machine has only learned of a change first. A typing error, or the first of two
// corrections, also gives two nodes one address.
func (b *bmcSighting) follows(h *node.Node) bool {
	if !b.companions(b.Node, h) || !h.Machine.Shares(b.is) {
		return false
	}
	if former := h.Machine.Former; former != nil && former.IsSame(b.was) && !b.was.Shares(b.is) {
		return !b.known.Disks.AreOther(h.Machine.Disks) // the former values may have been a factory's default
	}
	hasMetOurs := h.Intrudes() == b.Node.UUID
	return b.was.Shares(b.is) && !b.isWarned() && !hasMetOurs
}

// repair is row 3. It says why a machine that no node has is taken for the node's own with a new board; "" = it is not.
func (b *bmcSighting) repair() Reason {
	n := b.Node
	idle := !mayBeWriting(n) && !hasBooted(n) // another BMC would show that nothing is written (S17)
	off := b.Power == node.PowerOff
	heedsNotice := idle || off || n.InUse()
	onlyNewGUID := b.known.Changes(b.Identity).Serial == "" && compare(b.Ports, b.Cards) != differs

	switch {
	case !idle && b.known.AddressChanged(), off && lacksBootDevice(n):
		return ""
	case n.ProvisionState == node.Enroll, n.ProvisionState == node.Verifying:
		return NotVerified
	case b.ShowsPort():
		return ShowsPart
	case b.known.Repaired && heedsNotice:
		return FollowsNotice
	case off && idle:
		return IsOff
	case b.wasUpdated() && onlyNewGUID && b.known.Other == nil:
		return FollowsUpdate
	case slices.ContainsFunc(b.Holders, b.follows):
		return FollowsCompanion
	default:
		return ""
	}
}

// mayBeWriting reports whether the node's BMC may have work that must not be interrupted. A task is recorded before it is sent, and the
// step that a user has asked for first reads the machine.
func mayBeWriting(n *node.Node) bool {
	if i := n.Intent; i != nil {
		return i.RebootsForBMC() || n.Guard.HasTask() && i.OnBMC() || hasTakenTask(n)
	}
	return n.BMCBusy() != ""
}

func hasTakenTask(n *node.Node) bool {
	t, _ := n.BMCTask()
	return t.Seen || t.Path != "" || len(t.Earlier) > 0
}

// wasUpdated reports whether the node's BMC has taken an update, which is still being followed.
func (b *bmcSighting) wasUpdated() bool {
	n, i := b.Node, b.Node.RunningFlow()
	flashes := func(st node.StepSpec) bool { return b.Drivers.StepActs(n, st, false).Has(gate.Flashes) }
	checksResult := i.OnBMC() && i.Steps[0].Interface == "firmware" && !slices.ContainsFunc(i.Steps, flashes)
	return hasTakenTask(n) || checksResult
}

// lacksBootDevice reports whether another board has come since a flow chose its agent's boot device, and would boot the disk (H4).
// After a refused agent, the BMC is asked only at this point, so the change may be older.
func lacksBootDevice(n *node.Node) bool {
	startsAgent := n.Intent != nil && n.Intent.Switches() == node.PowerOn && n.BootsAgent()
	return startsAgent && n.StrayAgent() == nil
}

// hasBooted reports whether a flow has begun its work on a machine, and so cannot go on with another.
func hasBooted(n *node.Node) bool {
	waits := n.Paused != nil && n.Paused.Waits != node.WaitFile
	return waits || n.InFlow() && n.DriverInternalInfo[node.AgentURLKey] != nil
}
