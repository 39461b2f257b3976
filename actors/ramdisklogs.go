// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"

	"ferrite/node"
)

// RamdiskLogs fetches the logs of agents.
type RamdiskLogs interface {
	// Collect begins to fetch them, if they are wanted. It does not block.
	Collect(n *node.Node, o node.LogOccasion)
	// Await returns when no fetch from a node's agent runs, which has a deadline. It reports false if ctx ended first.
	Await(ctx context.Context, uuid string) bool
}

// collectLogs begins to fetch the ramdisk's logs if a commit fails its flow or is about to end it. The actor still has the old record.
func (a *nodeActor) collectLogs(next *node.Node, p *pending) {
	if a.f.cfg.Logs == nil || a.n == nil {
		return
	}
	source := node.LogSource(a.n, next)
	if o, due := node.LogsDue(source, next, p.d.Effects, p.c != nil && isProvisionRequest(p.c.msg)); due {
		a.f.cfg.Logs.Collect(source, o)
	}
}

func isProvisionRequest(m node.Msg) bool {
	_, ok := m.(node.SetProvision)
	return ok
}

// awaitLogs holds back an effect that could end the ramdisk while its logs are fetched, also one of a later operation.
func (f *Fleet) awaitLogs(n *node.Node, e node.Effect) bool {
	return f.cfg.Logs == nil || !node.Commands(e) || f.cfg.Logs.Await(f.ctx, n.UUID)
}
