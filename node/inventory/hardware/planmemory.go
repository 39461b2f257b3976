// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"sync"
	"time"
	"unique"

	"ferrite/node"
)

// A plan also reads settings and ports, which change without the node, so its outcome is kept only for a while. A refusal is kept for
// less, because somebody may be fixing its cause. A job plans again anyway.
const (
	keepAccepted = 10 * time.Minute
	keepRefused  = time.Minute
)

// PlanMemory remembers why the plan of an update has refused each node, because planning costs five times as much as the rest of a
// census. The zero value is empty, and several goroutines may use it.
type PlanMemory struct {
	mu                sync.Mutex
	accepted, refused outcomes
}

type outcomes struct {
	since  time.Time
	byNode map[string]outcome
}

type outcome struct {
	rev    node.Rev
	reason unique.Handle[string]
}

// Reason returns what plan has returned for this version of the node, and calls it if that is unknown or too long ago.
func (m *PlanMemory) Reason(n *node.Node, now time.Time, plan func(*node.Node) string) string {
	m.mu.Lock()
	m.accepted.expire(now, keepAccepted)
	m.refused.expire(now, keepRefused)
	o, known := m.refused.byNode[n.UUID]
	if !known || o.rev != n.Rev {
		o, known = m.accepted.byNode[n.UUID]
	}
	m.mu.Unlock()
	if known && o.rev == n.Rev {
		return o.reason.Value()
	}
	reason, kept := plan(n), &m.accepted
	if reason != "" {
		kept = &m.refused
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	kept.byNode[n.UUID] = outcome{n.Rev, unique.Make(reason)}
	return reason
}

// expire also forgets deleted nodes.
func (o *outcomes) expire(now time.Time, keep time.Duration) {
	if o.byNode == nil || now.Sub(o.since) >= keep {
		*o = outcomes{now, map[string]outcome{}}
	}
}
