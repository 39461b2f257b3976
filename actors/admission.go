// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"
	"sync"

	"ferrite/internal/host/gcburst"
	"ferrite/internal/sched/fair"
	"ferrite/node"
)

// Queue limits. Users have priority over power sync: its samples queue (sweep.MaxSamples), while user requests are admitted or refused at
// once. Among user requests, commands rank above records and records above bulk: see share.
const (
	maxParked = 64   // requests that wait for one node's lock
	maxQueued = 256  // requests behind one node's commit
	longQueue = 1024 // waiting requests from which on memory is scarcer than CPU
)

// share returns the queue limit for a rank. The last quarter of a queue is closed to bulk and the last eighth to records, so that a
// command is still admitted when others fill the queue.
func share(most int, r node.Rank) int {
	switch r {
	case node.RankCommand:
		return most
	case node.RankBulk:
		return most - most/4
	default:
		return most - most/8
	}
}

// waitingRequests counts the requests that wait for their nodes.
type waitingRequests struct {
	mu       sync.Mutex // guards the fields below
	byCaller map[uint32]int
	all      int

	endBacklog func() // nil while the queue is short
}

// add counts a request, and returns how many were there before it: of its caller, and in all.
func (w *waitingRequests) add(caller uint32) (own, all int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.byCaller == nil {
		w.byCaller = map[uint32]int{}
	}
	w.byCaller[caller]++
	w.all++
	if w.all >= longQueue && w.endBacklog == nil {
		w.endBacklog = gcburst.Backlog()
	}
	return w.byCaller[caller] - 1, w.all - 1
}

func (w *waitingRequests) remove(caller uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.all--
	if w.all < longQueue/8 && w.endBacklog != nil {
		w.endBacklog()
		w.endBacklog = nil
	}
	w.byCaller[caller]--
	if w.byCaller[caller] == 0 {
		delete(w.byCaller, caller)
	}
}

func (w *waitingRequests) count() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return int64(w.all)
}

// crowded refuses a request when the queue is full, unless others have filled it (Q1). A forced release is exempt, because it may clear
// the backlog.
func (f *Fleet) crowded(uuid string, r node.Rank, m node.Msg, own, waiting int) error {
	most := share(f.Settings().MaxWaiting, r)
	if _, release := m.(node.Release); release || waiting < most || fair.Spare(most, own, waiting) {
		return nil
	}
	f.stats.shed.Add(1)
	return full(uuid, m, waiting, fmt.Sprintf("%d requests wait for their nodes already, as many as may before a further one of rank %s: nothing was done, send it again in a moment", most, r))
}

func full(uuid string, m node.Msg, ahead int, text string) error {
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Text: text, Ahead: ahead, Outcome: node.NotDone}
}

// enqueue puts a message behind the commit under way; a node that is asked faster than it can answer refuses.
func (a *nodeActor) enqueue(m any) {
	if q, ok := m.(*call); ok && len(a.queue) >= share(maxQueued, q.meta.Rank) {
		if _, release := q.msg.(node.Release); !release {
			a.f.stats.shed.Add(1)
			q.answer(nil, full(a.uuid, q.msg, len(a.queue), fmt.Sprintf("%d requests wait for this node already: nothing was done, send it again in a moment", len(a.queue))))
			return
		}
	}
	a.queue = append(a.queue, m)
}
