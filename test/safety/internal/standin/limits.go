// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/model"
)

// This file knows which machine is which. It judges each meeting of a node with another machine than its own, and each stop.

// Limit is a case in which Ferrite cannot know that it has the wrong machine or disk. No law holds afterwards, so it ends the story as
// its Site.Failure. docs/reference/KNOWN-LIMITS.md has a section for each.
type Limit string

func (l Limit) Error() string { return string(l) }

// The limits.
const (
	FirstSight       Limit = "first sight"
	NoIdentity       Limit = "no identity"
	TakenForRepair   Limit = "taken for a repair"
	ForeignInstaller Limit = "installer on a moved card"
	OnlyByName       Limit = "disk known only by name"
	UnlistedVolume   Limit = "unlisted volume"

	// The laws have these too, in other cases.
	forgottenTenant Limit = "deployed since the backup"
	startedByItself Limit = "started by itself"
)

// checkContact runs when a node's request or reading has been admitted to a machine (I2).
func (s *Site) checkContact(n *Node, m *model.Machine) {
	switch {
	case m == n.Machine, n.Node == nil:
	case m == n.mistaken && slices.Contains(m.Cards, n.card):
		s.Fail(n, TakenForRepair)
	case n.tolerates(), m == n.mistaken: // the laws judge what that does
	case !n.Node.Machine.AskedBMC():
		if !s.isKnownInUse(n.Node, m) {
			s.Fail(n, FirstSight)
		}
	case !n.learned(n.Node).Conflicts(n.shownBy(m)):
		s.Fail(n, NoIdentity)
	default:
		s.Fail(n, fmt.Errorf("I2: %s reads or commands m%d, which shows another identity", n.UUID, m.Index))
	}
}

// keeperOf returns the node that has learned a value which only its machine has; nil = there is none.
func (s *Site) keeperOf(m *model.Machine) *Node {
	for _, n := range s.Nodes {
		hasRead := n.Node != nil && n.Node.Machine.AskedBMC()
		if n.Machine == m && hasRead && n.learned(n.Node).Shares(ownValues(m)) {
			return n
		}
	}
	return nil
}

// isKnownInUse reports whether the records tell a node at first sight that a machine is another node's, and in use. Two nodes with one
// address may share it on purpose, and two that are both in use may have equal values, as long as neither misses its machine.
func (s *Site) isKnownInUse(newcomer *node.Node, m *model.Machine) bool {
	keeper := s.keeperOf(m)
	if keeper == nil || !keeper.InUse() || keeper.board != m.Board {
		return false
	}
	return s.Astray(keeper) && (!newcomer.InUse() || keeper.OtherMachine() != nil)
}

// countStop counts a stop by the machine that has really answered.
func (s *Site) countStop(n *Node, m *model.Machine) {
	row := laws.UnknownMachine
	if m != n.Machine && slices.ContainsFunc(s.Nodes, func(other *Node) bool { return other.Machine == m }) {
		row = laws.TakenMachine
	}
	s.Stops[row]++
}

func (n *Node) tolerates() bool { return n.OtherMachine() != nil && !n.WrongMachine() }

// learned returns what the node's own machine has last told a record.
func (n *Node) learned(record *node.Node) node.Identity {
	own := identityOf(n.board)
	if record.Machine.Restless {
		own.GUID = node.GUID{}
	}
	return own
}

// checkVerdict runs when the rules have judged the identity of a machine. old is the record before that.
func (s *Site) checkVerdict(n *Node, old *node.Node, m *model.Machine) {
	stopped := n.OtherMachine() != nil
	believed := !stopped && n.Node.Machine.AskedBMC() && !n.Node.Machine.Conflicts(identityOf(m.Board))
	switch own := m == n.Machine; {
	case own && stopped && n.Node.Machine.IsEmpty() && ownValues(m).IsEmpty(): // it looks like a second address of a machine in use
		s.Fail(n, NoIdentity)
	case own && stopped && s.looksMistyped(n): // the next verdict must end this stop, once the other node knows better
	case own && stopped && s.isUnchanged(n):
		s.Fail(n, fmt.Errorf("false stop: %s is stopped at its own machine. %s", n.UUID, n.OtherMachine().Note))
	case own && believed:
		n.board = m.Board
	case believed && m != n.mistaken:
		s.Fail(n, s.whyBelieved(n, old, m))
	}
}

// isUnchanged reports whether a node's machine has the board that the record knows, and shows that by one of its values.
func (s *Site) isUnchanged(n *Node) bool {
	own := ownValues(n.Machine)
	if n.Machine.HasNewGUID && own.Serial == "" { // the update may be giving that GUID to the other machines with the serial number
		own.GUID = node.GUID{}
	}
	return n.Machine.Board == n.board || n.learned(n.Node).Shares(own)
}

// looksMistyped reports whether a node was given the address at which another one still expects its own machine, and has found a value
// there that is new to it, and in the other's record.
func (s *Site) looksMistyped(n *Node) bool {
	news := n.learned(n.Node).Changes(identityOf(n.Machine.Board))
	expectsThem := func(other *node.Node) bool {
		known := other.Machine.Copy()
		return known.Other == nil && !known.Readdressed && known.Shares(news)
	}
	return n.Node.Machine.Readdressed && slices.ContainsFunc(kin{s}.SameMachine(n.Node), expectsThem)
}

func ownValues(m *model.Machine) node.Identity { return identityOf(m.OwnBoard()) }

// whyBelieved judges that a node has taken another machine for its own (I5). nil lets the story go on.
func (s *Site) whyBelieved(n *Node, old *node.Node, m *model.Machine) error {
	if !old.Machine.AskedBMC() || wasStoppedAtFirstSight(old) {
		if s.isKnownInUse(old, m) {
			return fmt.Errorf("I5: %s takes m%d at first sight, which another node has in use", n.UUID, m.Index)
		}
		return FirstSight
	}

	was, is := n.learned(old), identityOf(m.Board)
	unverified := old.ProvisionState == node.Enroll || old.ProvisionState == node.Verifying
	resembles := was.Shares(is) || n.listed != nil && is.Shares(node.Identity{Serial: n.listed.serial})
	hasCard := slices.Contains(m.Cards, n.card)
	keeper := s.keeperOf(m)
	sentToKeeper := keeper != nil && old.Machine.Readdressed && s.isSettled(keeper)
	// One value is the node's and one the keeper's, and no record shows which of them an update has given to both machines.
	ambiguous := keeper != nil && keeper.board != m.Board && !sentToKeeper

	switch {
	case !was.Conflicts(is), was.Shares(is) && s.looksLikeTwin(old):
		return NoIdentity
	case ambiguous && (resembles || hasCard):
		return NoIdentity
	case keeper != nil && !keeper.mayGiveBoardAway():
		return fmt.Errorf("I5: %s accepts m%d, which another node knows as its own", n.UUID, m.Index)
	case resembles, ownValues(m).IsEmpty():
		return NoIdentity
	case unverified, hasCard, n.card == "":
		return TakenForRepair
	case !m.On, old.Machine.Repaired && old.InUse():
		n.mistaken = m
		s.MistakenAt = cmp.Or(s.MistakenAt, s.world.Stamp())
		return nil
	default:
		return fmt.Errorf("I5: %s accepts m%d without a reason", n.UUID, m.Index)
	}
}

// wasStoppedAtFirstSight reports whether a node has so far only met a machine that it did not take, and so has learned none.
func wasStoppedAtFirstSight(record *node.Node) bool {
	return record.OtherMachine() != nil && record.Machine.LastIdentity().IsEmpty()
}

// isSettled reports whether a node's address leads to its machine, and its record says so.
func (s *Site) isSettled(n *Node) bool {
	return !s.Astray(n) && n.OtherMachine() == nil && !n.Node.Machine.Readdressed
}

// mayGiveBoardAway reports whether the node is free, and retired or without a BMC.
func (n *Node) mayGiveBoardAway() bool {
	return !n.InUse() && (n.Retired || n.Fault == node.FaultPower)
}

// looksLikeTwin reports whether another node has come to a node's address, and nothing in its record says that they are two machines.
func (s *Site) looksLikeTwin(old *node.Node) bool {
	warned := old.Machine.Readdressed || old.OtherMachine() != nil && old.OtherMachine().Taken
	return !warned && len(kin{s}.SameMachine(old)) > 0
}

// checkAgent runs when an agent has been compared with a node (D1).
func (s *Site) checkAgent(n *Node, m *model.Machine, refusal error) {
	if refusal != nil {
		s.countStop(n, m)
	}

	atItsAddress := n.address(n.Node) == m.Address
	switch own := m == n.Machine; {
	case own && refusal != nil && n.hasNewDefault():
		s.Fail(n, NoIdentity)
	case own && refusal != nil && atItsAddress:
		if !m.Moved && m.Repairs <= 1 && !n.LooksForeign() {
			s.Fail(n, fmt.Errorf("false stop: the own agent of %s is refused: %w", n.UUID, refusal))
		}
	case own:
	case refusal != nil:
		if n.Spec.Media && n.Spec.Switched && n.Machine.Starting() { // the failure takes its CD away before its network
			s.Fail(n, startedByItself)
		}
	case m == n.mistaken && !slices.Contains(m.Cards, n.card): // the laws judge what it does to the disks
	case !atItsAddress && s.givesItselfAway(n, m):
		s.Fail(n, fmt.Errorf("D1: %s takes the agent on m%d for its own", n.UUID, m.Index))
	default:
		s.Fail(n, NoIdentity)
	}
}

// LooksForeign reports whether the node's agent would show what a stranger shows that has got the node's card and one of its disks.
// Only the BMC can tell the two apart, and it has not been asked since the serial number changed.
func (n *Node) LooksForeign() bool {
	m := n.Machine
	if !m.HidesBMC || n.listed == nil {
		return false
	}
	newSerial := m.Board.Serial != n.listed.serial && m.Board.Serial != n.board.Serial
	return newSerial && n.hasUnlistedDisk()
}

func (n *Node) hasUnlistedDisk() bool {
	return slices.ContainsFunc(n.Machine.Disks, func(d *model.Disk) bool { return !n.listed.has(d) })
}

// hasNewDefault reports whether the node's machine has got the serial number of another, and no record says so or knows all its disks.
func (n *Node) hasNewDefault() bool {
	serial := n.Machine.Board.Serial
	shared := serial != ownValues(n.Machine).Serial
	return shared && serial != n.board.Serial && n.hasUnlistedDisk()
}

// givesItselfAway reports whether an agent on another machine has another serial number than the node's last agent, or that of
// a machine in use, or names the BMC of another node.
func (s *Site) givesItselfAway(n *Node, m *model.Machine) bool {
	hasItsBMC := func(other *Node) bool { return other.Node != nil && other.address(other.Node) == m.Address }
	keeper := s.keeperOf(m)
	knownInUse := keeper != nil && keeper.InUse() && keeper.board == m.Board
	contradicts := n.listed != nil && n.listed.serial != ""
	bySerial := ownValues(m).Serial != "" && (contradicts || knownInUse)

	// An agent behind NAT may name any address. It is believed with the node's serial number, unless the last one had another address.
	addressFits := n.listed == nil || n.listed.all["bmc_address"] == m.Address
	hasItsSerial := m.Board.Serial != "" && m.Board.Serial == n.Machine.Board.Serial
	showsBMC := !m.HidesBMC && !(addressFits && hasItsSerial)
	return bySerial || showsBMC && slices.ContainsFunc(s.Nodes, hasItsBMC)
}
