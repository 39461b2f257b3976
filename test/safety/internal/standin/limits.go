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
// The record shows what Ferrite has decided. Whether it may do so follows from the machines and from the node's past.

// checkContact runs when a node's request or reading has been admitted to a machine (I2).
func (s *Site) checkContact(n *Node, m *model.Machine) {
	switch {
	case m == n.Machine, n.Node == nil:
	case n.stillMistakes(m) && slices.Contains(n.signsOf(m).Cards, n.card):
		s.Fail(n, laws.TakenForRepair)
	case n.stillMistakes(m): // the laws judge what that does
	case n.atNewAddress(): // likewise
		s.Excused = append(s.Excused, laws.NewAddress)
	case !n.hasMetMachine():
		if !s.isKnownInUse(n, m) {
			s.Fail(n, laws.BeforeFirstSight)
		}
	case !n.learned().Conflicts(n.shownBy(m)):
		s.Fail(n, laws.NoIdentity)
	default:
		s.Fail(n, fmt.Errorf("I2: %s reads or commands m%d, which shows another identity", n.UUID, m.Index))
	}
}

// stillMistakes reports whether a node has taken a stranger for a repair, and its own machine has not answered since.
func (n *Node) stillMistakes(m *model.Machine) bool { return m == n.mistaken && n.missed }

// keeperOf returns the node that has learned a value which only its machine has; nil = there is none.
func (s *Site) keeperOf(m *model.Machine) *Node {
	for _, n := range s.Nodes {
		if n.Machine == m && n.learned().Shares(ownValues(m)) {
			return n
		}
	}
	return nil
}

// isKnownInUse reports whether the records tell a node at first sight that a machine is another node's, and in use. Two nodes with one
// address may share it on purpose, and two that are both in use may have equal values, as long as neither misses its machine.
func (s *Site) isKnownInUse(newcomer *Node, m *model.Machine) bool {
	keeper := s.keeperOf(m)
	if keeper == nil || !keeper.isUsed() || keeper.board != m.Board {
		return false
	}
	return s.Astray(keeper) && (!newcomer.InUse() || keeper.missed)
}

// countStop counts a stop by the machine that has really answered.
func (s *Site) countStop(n *Node, m *model.Machine) {
	row := laws.UnknownMachine
	if m != n.Machine && slices.ContainsFunc(s.Nodes, func(other *Node) bool { return other.Machine == m }) {
		row = laws.TakenMachine
	}
	s.Stops[row]++
}

// atNewAddress reports whether a user has sent the node to an unknown machine, which it may read and start (I4).
func (n *Node) atNewAddress() bool {
	other := n.OtherMachine()
	return n.readdressed && other != nil && other.Tolerated
}

// checkFlash runs before a machine gets firmware. A stranger at a changed address must not (I4).
func (s *Site) checkFlash(n *Node, m *model.Machine) {
	if m == n.mistaken && n.mistyped {
		s.failAnyway(n, fmt.Errorf("I4: %s flashes m%d, which has shown nothing of the node", n.UUID, m.Index))
	}
}

// isUsed reports whether Ferrite must know of a tenant. Its record can only count against it.
func (n *Node) isUsed() bool { return n.HasTenant || n.InUse() }

// checkVerdict runs when the rules have judged the identity of a machine. old is the record before that.
func (s *Site) checkVerdict(n *Node, old *node.Node, m *model.Machine) {
	stopped := n.OtherMachine() != nil
	believed := !stopped && n.Node.Machine.AskedBMC() && !n.Node.Machine.Conflicts(identityOf(m.Board))
	switch own := m == n.Machine; {
	case own && stopped && n.learned().IsEmpty() && ownValues(m).IsEmpty(): // it looks like a machine in use
		s.Fail(n, laws.NoIdentity)
	case own && stopped && s.looksMistyped(n): // the next verdict must end this stop, once the other node knows better
		s.Excused = append(s.Excused, laws.LookAlike)
	case own && stopped && s.isUnchanged(n):
		s.Fail(n, fmt.Errorf("false stop: %s is stopped at its own machine. %s", n.UUID, n.OtherMachine().Note))
	case own && believed:
		n.meet(m.Board, m.Address, s.world.Now())
	case believed && !n.stillMistakes(m):
		s.Fail(n, s.whyBelieved(n, old, m))
	}
	n.missed = m.Board != n.board
	n.announced = n.serviced
}

// isUnchanged reports whether a node's machine has the board that the record knows, and shows that by one of its values.
func (s *Site) isUnchanged(n *Node) bool {
	own := ownValues(n.Machine)
	if n.Machine.HasNewGUID && own.Serial == "" { // the update may be giving that GUID to the other machines with the serial number
		own.GUID = node.GUID{}
	}
	return n.Machine.Board == n.board || n.learned().Shares(own)
}

// looksMistyped reports whether a node was given the address at which another one still expects its own machine, and has found a value
// there that is new to it, and in the other's record.
func (s *Site) looksMistyped(n *Node) bool {
	news := n.learned().Changes(identityOf(n.Machine.Board))
	expectsThem := func(other *Node) bool {
		settled := !other.missed && !other.readdressed
		return n.sharesAddress(other) && settled && identityOf(other.board).Shares(news)
	}
	return n.readdressed && slices.ContainsFunc(s.Nodes, expectsThem)
}

func (n *Node) sharesAddress(other *Node) bool {
	return other != n && other.Node != nil && sameBMC(n, other)
}

func ownValues(m *model.Machine) node.Identity { return identityOf(m.OwnBoard()) }

// whyBelieved judges that a node has taken another machine for its own (I5). nil lets the story go on.
func (s *Site) whyBelieved(n *Node, old *node.Node, m *model.Machine) error {
	if !n.hasMetMachine() {
		if s.isKnownInUse(n, m) {
			return fmt.Errorf("I5: %s takes m%d at first sight, which another node has in use", n.UUID, m.Index)
		}
		return laws.BeforeFirstSight
	}

	was, is := n.learned(), identityOf(m.Board)
	unverified := n.enrolled && (old.ProvisionState == node.Enroll || old.ProvisionState == node.Verifying)
	resembles := identityOf(n.board).Shares(is) || n.listed != nil && is.Shares(node.Identity{Serial: n.listed.serial})
	mistyped := m.Address != n.metAt
	hasCard := slices.Contains(m.Cards, n.card)
	keeper := s.keeperOf(m)
	sentToKeeper := keeper != nil && n.readdressed && s.isSettled(keeper)
	// One value is the node's and one the keeper's, and no record shows which of them an update has given to both machines.
	ambiguous := keeper != nil && keeper.board != m.Board && !sentToKeeper

	switch {
	case !was.Conflicts(is), identityOf(n.board).Shares(is) && s.looksLikeTwin(n):
		return laws.NoIdentity
	case ambiguous && (resembles || hasCard):
		return laws.NoIdentity
	case keeper != nil && !s.mayGiveBoardAway(keeper) && !n.mayBeRelabelledLike(keeper):
		return fmt.Errorf("I5: %s accepts m%d, which another node knows as its own", n.UUID, m.Index)
	case resembles, ownValues(m).IsEmpty():
		return laws.NoIdentity
	case unverified, hasCard, n.card == "" && !mistyped:
		return laws.TakenForRepair
	case !m.On, n.announced:
		n.mistaken, n.mistyped = m, mistyped
		s.MistakenAt = cmp.Or(s.MistakenAt, s.world.Stamp())
		return nil
	default:
		return fmt.Errorf("I5: %s accepts m%d without a reason", n.UUID, m.Index)
	}
}

// mayBeRelabelledLike reports whether another node's machine has no GUID of its own, and this node's may have got its
// serial number. Either both have had the same one, or an update has hidden that they have one GUID.
func (n *Node) mayBeRelabelledLike(keeper *Node) bool {
	sharedSerial := n.board.Serial != "" && n.board.Serial == keeper.formerSerial
	sharesGUID := keeper.restless && n.board.GUID == keeper.Machine.Board.GUID
	return ownValues(keeper.Machine).GUID.IsZero() && (sharedSerial || sharesGUID)
}

// isSettled reports whether a node's address leads to its machine, and that has answered there.
func (s *Site) isSettled(n *Node) bool { return !s.Astray(n) && !n.missed && !n.readdressed }

// mayGiveBoardAway reports whether a node is free, and a user has retired it or its BMC has failed.
func (s *Site) mayGiveBoardAway(n *Node) bool {
	return !n.isUsed() && (n.Retired || n.silences >= max(1, s.Policy.MaxRetries))
}

// looksLikeTwin reports whether another node has come to a node's address, and no other machine has answered there.
func (s *Site) looksLikeTwin(n *Node) bool {
	return !n.readdressed && !n.missed && slices.ContainsFunc(s.Nodes, n.sharesAddress)
}

// checkAgent runs when an agent has been compared with a node (D1).
func (s *Site) checkAgent(n *Node, m *model.Machine, refusal error) {
	if refusal != nil {
		s.countStop(n, m)
	}

	atItsAddress := n.address(n.Node) == m.Address
	switch own := m == n.Machine; {
	case own && refusal != nil && atItsAddress:
		rebuilt := m.Moved || m.Repairs > 1
		if !rebuilt && !n.LooksForeign() && !n.hasNewDefault() {
			s.Fail(n, fmt.Errorf("false stop: the own agent of %s is refused: %w", n.UUID, refusal))
		}
		s.Excused = append(s.Excused, laws.LookAlike)
	case own:
	case refusal != nil:
		if n.Spec.Media && n.Spec.Switched && n.Machine.Starting() { // the failure takes its CD away before its network
			s.Fail(n, laws.StartedByItself)
		}
	case m == n.mistaken && !slices.Contains(m.Cards, n.card): // the laws judge what it does to the disks
	case !atItsAddress && s.givesItselfAway(n, m):
		s.Fail(n, fmt.Errorf("D1: %s takes the agent on m%d for its own", n.UUID, m.Index))
	default:
		s.Fail(n, laws.NoIdentity)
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
	knownInUse := keeper != nil && keeper.isUsed() && keeper.board == m.Board
	contradicts := n.listed != nil && n.listed.serial != ""
	bySerial := ownValues(m).Serial != "" && (contradicts || knownInUse)

	// An agent behind NAT may name any address. It is believed with the node's serial number, unless the last one had another address.
	addressFits := n.listed == nil || n.listed.all["bmc_address"] == m.Address
	hasItsSerial := m.Board.Serial != "" && m.Board.Serial == n.Machine.Board.Serial
	showsBMC := !m.HidesBMC && !(addressFits && hasItsSerial)
	return bySerial || showsBMC && slices.ContainsFunc(s.Nodes, hasItsBMC)
}
