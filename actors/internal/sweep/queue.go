// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"sync"

	"ferrite/node"
)

// MaxSamples is how many samples are with the actors at a time. The rest queue, so that a failing fleet cannot crowd out its users.
const MaxSamples = 256

// sampleQueue holds the samples beyond MaxSamples. A node is queued once, with its newest sample.
type sampleQueue struct {
	mu     sync.Mutex // guards the fields below
	out    int        // samples that are with the actors
	order  []*entry
	newest map[*entry]node.Msg
}

// report hands a sample to the node's actor, now or when a slot is free.
func (e *entry) report(sample node.Msg) {
	q := &e.s.queue
	q.mu.Lock()
	if q.out < MaxSamples {
		q.out++
		q.mu.Unlock()
		if !e.deliver(sample, e.s.freeSlot) {
			e.s.freeSlot()
		}
		return
	}
	defer q.mu.Unlock()
	if q.newest == nil {
		q.newest = map[*entry]node.Msg{}
	}
	if q.newest[e] == nil {
		q.order = append(q.order, e)
	}
	q.newest[e] = sample
}

// deliver reports whether the node's actor took a sample. It holds the index, so a forgotten entry cannot reach the node's next actor.
func (e *entry) deliver(sample node.Msg, done func()) bool {
	e.s.index.RLock()
	defer e.s.index.RUnlock()
	return e.s.all[e.uuid] == e && e.s.cfg.Reporter.Report(e.uuid, sample, done)
}

// freeSlot passes the slot of a finished sample to the oldest queued one that finds its actor.
func (s *Sweep) freeSlot() {
	for q := &s.queue; ; {
		q.mu.Lock()
		if len(q.order) == 0 {
			q.out--
			q.order, q.newest = nil, nil
			q.mu.Unlock()
			return
		}
		e, sample := q.order[0], q.newest[q.order[0]]
		q.order = q.order[1:]
		delete(q.newest, e)
		q.mu.Unlock()
		if e.deliver(sample, s.freeSlot) {
			return
		}
	}
}
