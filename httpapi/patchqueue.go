// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"sync"
	"time"
)

// patchQueueWait bounds the wait for a turn, so that the timeouts of requests to an unreachable owner do not add up.
const patchQueueWait = 2 * time.Second

// patchQueues lets the PATCH requests for one path take turns. Side by side they would all read the same version, and all but
// one would have to try again. The queue only saves that work: the owner's version check is what keeps writes apart.
type patchQueues struct {
	mu     sync.Mutex // guards byPath and each queue's length
	byPath map[string]*patchQueue
}

type patchQueue struct {
	turn   chan struct{} // full while a request has its turn
	length int
}

// enter returns when it is the caller's turn, or after patchQueueWait. The caller calls leave when it has written.
func (p *patchQueues) enter(path string) (leave func(), waited bool) {
	q, behind := p.join(path)
	select {
	case q.turn <- struct{}{}: // without the cost of a timer
		return func() { <-q.turn; p.quit(path, q) }, behind
	default:
	}
	timeout := time.NewTimer(patchQueueWait)
	defer timeout.Stop()
	select {
	case q.turn <- struct{}{}:
		return func() { <-q.turn; p.quit(path, q) }, behind
	case <-timeout.C:
		return func() { p.quit(path, q) }, true
	}
}

func (p *patchQueues) join(path string) (q *patchQueue, behind bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byPath == nil {
		p.byPath = map[string]*patchQueue{}
	}
	if q, behind = p.byPath[path]; !behind {
		q = &patchQueue{turn: make(chan struct{}, 1)}
		p.byPath[path] = q
	}
	q.length++
	return q, behind
}

func (p *patchQueues) quit(path string, q *patchQueue) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if q.length--; q.length == 0 {
		delete(p.byPath, path)
	}
}
