// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"time"

	"ferrite/node"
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
	if n.OwnPort || n.CleanUp().Open() {
		s.tell(n, node.RepeatCleanUp{})
	}
	s.watchTask(n)
}

// Sync reads a machine's power, as the power sync does.
func (s *Site) Sync(n *Node) {
	state, failure := read(n.Machine)
	if s.Thorough {
		s.checkStale(n, state)
	}
	if node.Recovering(n.Node) && failure == "" {
		s.tell(n, node.RecoverySample{Rev: n.Rev, State: state})
		return
	}
	if node.SyncSkipped(n.Node) != "" {
		return
	}
	if failure == "" && state == n.PowerState {
		n.confirmedAt = s.world.Now()
	}
	s.tell(n, node.SyncSample{Rev: n.Rev, State: state, Failed: failure != "", Err: failure})
}
