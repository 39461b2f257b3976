// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
)

const (
	tendPause = 15 * time.Second
	syncPause = 45 * time.Second
)

// every runs a function for each node at an interval.
func (s *Site) every(pause time.Duration, do func(*Node)) {
	s.world.After(pause, func() {
		for _, n := range s.Nodes {
			if n.Node != nil {
				do(n)
			}
		}
		s.every(pause, do)
	})
}

// tend sends what an owner sends to an idle node by itself.
func (s *Site) tend(n *Node) {
	if n.Intent != nil {
		return
	}
	late := n.Paused != nil && n.Paused.Late(start.Add(s.world.Now()))
	if late || s.Trust.Awaits(n.Node) {
		s.tell(n, node.Activated{})
	}
	if n.KeptOff.Pending() {
		s.tell(n, node.RepeatOff{})
	}
	if n.OwnPort || n.CleanUp().Open() {
		s.tell(n, node.RepeatCleanUp{})
	}
	s.watchTask(n)
}

// Sync reads a machine's power, as the power sync does.
func (s *Site) Sync(n *Node) {
	m := s.addressed(n, n.Node)
	state, failure := powerOf(m)
	if s.Thorough {
		s.checkStale(n, state)
	}
	if n.AwaitsIdentity() && node.SyncSkipped(n.Node) != "" {
		s.answer(n, node.LearnMachine)
	}
	recovers := node.Recovering(n.Node) && failure == ""
	if !recovers && node.SyncSkipped(n.Node) != "" {
		return
	}
	if failure == "" && !s.compareReading(n, m, !recovers && state == n.PowerState) {
		return
	}
	if recovers {
		s.tell(n, node.RecoverySample{Rev: n.Rev, State: state})
		return
	}
	if failure == "" && state == n.PowerState {
		n.confirmedAt = s.world.Now()
	}
	s.tell(n, node.SyncSample{Rev: n.Rev, State: state, Failed: failure != "", Err: failure, Watched: state == node.PowerOff})
}

// compareReading passes on the question that a reading raises, and reports whether the reading may enter the record.
func (s *Site) compareReading(n *Node, m *model.Machine, matches bool) bool {
	question, foreign := node.AfterReading(n.Node.Machine, n.shownBy(m))
	if question != 0 && (matches || question != node.LearnMachine) {
		s.answer(n, question)
	}
	if !foreign {
		s.checkContact(n, m)
	}
	return !foreign
}
