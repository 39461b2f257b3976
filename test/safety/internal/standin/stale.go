// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"errors"

	"ferrite/node"
	"ferrite/node/rules"
)

// checkIgnored wants an outcome to change nothing if it comes twice, or to a conductor that has lost the operation (S4).
func (s *Site) checkIgnored(n *Node, owner node.Owner, done node.Done) {
	if n.Node == nil {
		return
	}
	waits := n.Paused != nil && n.Paused.ID == done.Op && n.Paused.Count == done.Count
	if waits { // a poll may be repeated
		return
	}
	env := s.env(n, node.Meta{})
	env.Self = owner
	if i := n.Intent; i != nil && i.Owner.Incarnation != owner.Incarnation { // not even the outcome of the present phase counts
		done.Op, done.Count = i.ID, i.Count
	}
	if d, _ := rules.Step(env, n.Node, done); d.Node != nil {
		s.Fail(n, errors.New("S4: an outcome counts twice, or for the wrong conductor"))
	}
}

// checkStale wants a reading to change nothing if it was compared with an older record (P3).
func (s *Site) checkStale(n *Node, state node.PowerState) {
	for _, m := range []node.Msg{node.SyncSample{Rev: n.Rev - 1, State: state, Failed: state == ""}, node.RecoverySample{Rev: n.Rev - 1, State: state}} {
		if d, _ := rules.Step(s.env(n, node.Meta{}), n.Node, m); d.Node != nil {
			s.Fail(n, errors.New("P3: the reading of an older record counts"))
		}
	}
}
