// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
)

// This file knows which machine is which. It judges each meeting of a node with another machine than its own, and each stop.

// Limit is a case in which Ferrite cannot know that it has the wrong machine or disk. No law holds afterwards, so it ends the story as
// its Site.Failure. docs/development/SEARCHES.md has a section for each.
type Limit string

func (l Limit) Error() string { return string(l) }

// The limits.
const (
	FirstSight       Limit = "first sight"
	NoIdentity       Limit = "no identity"
	TakenForRepair   Limit = "taken for a repair"
	NewAddress       Limit = "new address"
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
	case m == n.Machine || n.Node == nil:
	case !n.Node.Machine.AskedBMC():
		s.Fail(n, FirstSight)
	case n.tolerates():
		s.Fail(n, NewAddress)
	case !n.learned(n.Node).Conflicts(n.shownBy(m)):
		s.Fail(n, NoIdentity)
	default:
		s.Fail(n, fmt.Errorf("I2: %s reads or commands m%d, which shows another identity", n.UUID, m.Index))
	}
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
	case own && stopped && n.Node.Machine.IsEmpty() && s.ownValues(m).IsEmpty(): // it looks like a second address of a machine in use
		s.Fail(n, NoIdentity)
	case own && stopped && s.isUnchanged(n):
		s.Fail(n, fmt.Errorf("false stop: %s is stopped at its own machine. %s", n.UUID, n.OtherMachine().Note))
	case own && believed:
		n.board = m.Board
	case believed:
		s.Fail(n, s.whyBelieved(n, old, m))
	}
}

// isUnchanged reports whether a node's machine has the board that the record knows, and shows that by one of its values.
func (s *Site) isUnchanged(n *Node) bool {
	board := n.Machine.Board
	return board == n.board || board.Number == n.board.Number && s.ownValues(n.Machine).Serial != ""
}

// ownValues returns those of a machine's board that no other machine has.
func (s *Site) ownValues(m *model.Machine) node.Identity {
	own := identityOf(m.Board)
	for _, other := range s.world.Machines {
		if other != m && other.Board.GUID == m.Board.GUID {
			own.GUID = node.GUID{}
		}
		if other != m && other.Board.Serial == m.Board.Serial {
			own.Serial = ""
		}
	}
	return own
}

// whyBelieved judges that a node has taken another machine for its own (I5).
func (s *Site) whyBelieved(n *Node, old *node.Node, m *model.Machine) error {
	if !old.Machine.AskedBMC() {
		return FirstSight
	}
	was, is, distinctive := n.learned(old), identityOf(m.Board), s.ownValues(m)
	knowsIt := func(other *Node) bool {
		return other.Machine == m && other.Node != nil && other.Node.Machine != nil && other.Node.Machine.Shares(distinctive)
	}
	switch unverified := old.ProvisionState == node.Enroll || old.ProvisionState == node.Verifying; {
	case !was.Conflicts(is), old.Machine.Shares(is) && s.looksLikeTwin(old):
		return NoIdentity
	case slices.ContainsFunc(s.Nodes, knowsIt):
		return fmt.Errorf("I5: %s accepts m%d, which another node knows as its own", n.UUID, m.Index)
	case old.Machine.Shares(is), distinctive.IsEmpty():
		return NoIdentity
	case unverified, old.Machine.Repaired && old.InUse(), !m.On, m.Moved:
		return TakenForRepair
	default:
		return fmt.Errorf("I5: %s accepts m%d without a reason", n.UUID, m.Index)
	}
}

// looksLikeTwin reports whether another node has come to a node's address, and nothing in its record says that they are two machines.
func (s *Site) looksLikeTwin(old *node.Node) bool {
	warned := old.Machine.Readdressed || old.OtherMachine() != nil && old.OtherMachine().Taken
	return !warned && len(kin{s}.SameMachine(old)) > 0
}

// checkAgent runs when an agent has been compared with a node (D1).
func (s *Site) checkAgent(n *Node, m *model.Machine, refusal error) {
	atItsAddress := n.address(n.Node) == m.Address
	switch own := m == n.Machine; {
	case own && refusal != nil && atItsAddress:
		if !m.Moved && m.Repairs <= 1 {
			s.Fail(n, fmt.Errorf("false stop: the own agent of %s is refused: %w", n.UUID, refusal))
		}
	case own:
	case refusal != nil:
		if n.Spec.Media && n.Spec.Switched && n.Machine.Starting() { // the failure takes its CD away before its network
			s.Fail(n, startedByItself)
		}
	case !atItsAddress && s.givesItselfAway(n, m):
		s.Fail(n, fmt.Errorf("D1: %s takes the agent on m%d for its own", n.UUID, m.Index))
	default:
		s.Fail(n, NoIdentity)
	}
}

// givesItselfAway reports whether an agent on another machine contradicts the node's inventory by its serial number, or names the BMC
// of another node.
func (s *Site) givesItselfAway(n *Node, m *model.Machine) bool {
	hasItsBMC := func(other *Node) bool { return other.Node != nil && other.address(other.Node) == m.Address }
	bySerial := n.inventory != nil && n.inventory.serial != "" && s.ownValues(m).Serial != ""
	// An agent behind NAT may name any address. It is believed with the node's serial number, unless the inventory has another address.
	addressFits := n.inventory == nil || n.inventory.all["bmc_address"] == m.Address
	hasItsSerial := m.Board.Serial != "" && m.Board.Serial == n.Machine.Board.Serial
	showsBMC := !m.HidesBMC && !(addressFits && hasItsSerial)
	return bySerial || showsBMC && slices.ContainsFunc(s.Nodes, hasItsBMC)
}
