// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"path"
	"strings"
	"time"
)

// overdueTime is how much longer than its system's last answer a reading may take before the next one passes it.
const overdueTime = 2 * time.Second

// chargeNeighbour gives a request to the system in its path, so that a look at a hanging sled marks that one.
func (q *Queue) chargeNeighbour(p *Place) {
	collection, own := path.Split(p.request.System)
	if collection == "" || p.request.Reading {
		return
	}
	rest, isSystem := strings.CutPrefix(strings.ToLower(p.request.Path), collection)
	if end := strings.IndexAny(rest, "/?#"); end >= 0 {
		rest = rest[:end]
	}
	if !isSystem || rest == "" || rest == own {
		return
	}

	p.system = q.system(collection + rest)
	if p.request.Password { // two requests for a sled that has begun to hang would fill all places
		p.weight = PerSystem
	}
}

// watchReading opens the place of commands to readings while their only one is stuck. More places would risk a lock-out.
func (q *Queue) watchReading(p *Place) {
	if !p.request.Password || p.lane != readings || p.system == nil {
		return
	}
	p.watch = time.AfterFunc(p.system.took+overdueTime, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.overdue++
		q.admitWaiting()
	})
}

// lineUp adds a waiter at the end. Reboots exchange their positions so that the oldest comes first.
func (q *Queue) lineUp(w *waiter) {
	for i, other := range q.waiting {
		if w.rank != "" && other.rank > w.rank {
			q.waiting[i], w = w, other
		}
	}
	q.waiting = append(q.waiting, w)
}
