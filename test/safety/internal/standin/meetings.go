// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"slices"

	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// This file knows which machine is which. It reports each act that a wrong record leads to another machine, and judges each stop.
// It does not ask whether Ferrite could have known better. The totals over fixed stories bound that.

// noteAct tells the laws if an act reaches another machine than the node's, which then misses it.
func (s *Site) noteAct(n *Node, m *model.Machine, act string) {
	if m == n.Machine {
		return
	}
	event := timeline.Astray(fmt.Sprintf("%s for m%d reaches m%d", act, n.Machine.Index, m.Index))
	s.world.Log(n.Machine, event)
	s.world.Log(m, event)
}

// noteMistake follows a node that has taken another machine, or its agent, for its own.
func (s *Site) noteMistake(n *Node) {
	n.mistaken = true
	s.Mistaken = true
}

// checkContact runs when a node's request or reading has been admitted to a machine (I2).
func (s *Site) checkContact(n *Node, m *model.Machine) {
	if m == n.Machine || n.Node == nil {
		return
	}

	s.world.Log(n.Machine, timeline.Astray(fmt.Sprintf("%s reads m%d", n.UUID, m.Index)))
	n.unwatched = slices.Clone(n.Machine.Tasks)
	if n.Node.Machine.Copy().Conflicts(n.shownBy(m)) && !n.atNewAddress() {
		s.Fail(n, fmt.Errorf("I2: %s reads or commands m%d, which contradicts its record", n.UUID, m.Index))
	}
}

// atNewAddress reports whether a user has sent the node to an unknown machine, which it may read and start (I4).
func (n *Node) atNewAddress() bool {
	other := n.OtherMachine()
	return n.readdressed && other != nil && other.Tolerated
}

// checkProof runs when a BMC has had a command. It must not do lasting harm to a stranger that the record distrusts (I4, I5).
func (s *Site) checkProof(n *Node, m *model.Machine) {
	if m == n.Machine || n.Node == nil {
		return
	}

	erased, flashed, crashed := s.world.Damage()
	pastStop := n.WrongMachine() && (erased || flashed || crashed)
	unproven := erased && n.Node.Machine.AwaitsProof() || flashed && n.Node.Machine.AwaitsProofElsewhere()
	if pastStop || unproven {
		s.Fail(n, fmt.Errorf("I4: %s harms m%d, which has shown nothing of the node", n.UUID, m.Index))
	}
}

// countStop counts a stop by the machine that has really answered.
func (s *Site) countStop(n *Node, m *model.Machine) {
	switch {
	case m == n.Machine:
		s.Stops[laws.OwnMachine]++
	case slices.ContainsFunc(s.Nodes, func(other *Node) bool { return other.Machine == m }):
		s.Stops[laws.TakenMachine]++
	default:
		s.Stops[laws.UnknownMachine]++
	}
}

// checkVerdict runs when the rules have judged the identity of a machine.
func (s *Site) checkVerdict(n *Node, m *model.Machine) {
	stopped := n.OtherMachine() != nil
	believed := !stopped && n.Node.Machine.AskedBMC() && !n.Node.Machine.Conflicts(identityOf(m.Board))
	switch {
	case stopped && m == n.Machine && n.isUnchanged():
		s.Fail(n, fmt.Errorf("false stop: %s is stopped at its own machine. %s", n.UUID, n.OtherMachine().Note))
	case stopped && m == n.Machine && identityOf(n.board).IsEmpty() && identityOf(m.OwnBoard()).IsEmpty():
		n.LooksAlike = true
	case believed:
		s.meet(n, m.Board, m == n.Machine)
	}
}

// meet notes that a node goes on with a board.
func (s *Site) meet(n *Node, board model.Board, own bool) {
	n.board = board
	n.readdressed = false
	if !own {
		s.noteMistake(n)
	}
}

// isUnchanged reports whether the node's machine shows the values with which the node has last gone on.
func (n *Node) isUnchanged() bool { return n.Machine.Board == n.board }

// checkAgent runs when an agent has been compared with a node (D1).
func (s *Site) checkAgent(n *Node, m *model.Machine, refusal error) {
	own := m == n.Machine
	if refusal == nil {
		if !own {
			s.noteMistake(n)
			s.noteAct(n, m, "an agent")
		}
		return
	}

	s.countStop(n, m)
	changed := m.Moved || m.Repaired
	losesCD := n.Spec.Media && n.Spec.Switched && n.Machine.Starting() // the failure takes that away before the network
	switch {
	case own && !changed && !n.mistaken && !s.Astray(n):
		s.Fail(n, fmt.Errorf("false stop: the own agent of %s is refused: %w", n.UUID, refusal))
	case !own && losesCD:
		n.Machine.MissBoot("another machine's agent has failed its flow")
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
