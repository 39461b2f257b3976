// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
)

// stepWithChanges decides a provision request that brings changes of its node. The rules of a PATCH judge the changes, and those of the
// verb judge the node that results. One decision holds both, so a refusal of either stores nothing.
func stepWithChanges(env node.Env, n *node.Node, m node.SetProvision) (node.Decision, error) {
	first := env
	first.ID = deriveUUID(env, 0) // the entries of the history are numbered within a step
	update, err := Step(first, n, *m.Changes)
	if err != nil {
		return update, err
	}

	m.Changes = nil
	d, err := Step(env, update.Node, m)
	if err != nil {
		return node.Decision{}, err
	}
	if m.FailFlow && hasFailed(d.Node) { // the failure stands for a refusal, so the node keeps its old values
		m.Failure = d.Node.LastError
		return Step(env, n, m)
	}

	d.Node.Outer = n.Outer + 1
	d.History = slices.Concat(update.History, d.History)
	d.Notices = slices.Concat(update.Notices, d.Notices)
	d.Effects = slices.Concat(update.Effects, d.Effects)
	return d, nil
}
