// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"sync"
	"time"
)

// Turns lets the requests with equal keys run one after the other. It keeps nothing for a key that has no request. The zero value
// is ready for use.
type Turns[K comparable] struct {
	mu     sync.Mutex // guards queues and each queue's length
	queues map[K]*queue
}

type queue struct {
	turn   chan struct{} // full while a request has its turn
	length int
}

// Enter returns when it is the caller's turn, or after a timeout if that is not 0. waited reports whether another request was
// there first. The caller must call leave in either case.
func (t *Turns[K]) Enter(key K, timeout time.Duration) (leave func(), waited bool) {
	leave, waited, _ = t.enter(key, timeout)
	return leave, waited
}

// Claim is Enter for a caller who must not go on without its turn. The caller must call leave in either case.
func (t *Turns[K]) Claim(key K, timeout time.Duration) (leave func(), ok bool) {
	leave, _, ok = t.enter(key, timeout)
	return leave, ok
}

func (t *Turns[K]) enter(key K, timeout time.Duration) (leave func(), waited, ok bool) {
	q, waited := t.join(key)
	select {
	case q.turn <- struct{}{}: // without the cost of a timer
	default:
		var late <-chan time.Time
		if timeout > 0 {
			late = time.After(timeout)
		}
		select {
		case q.turn <- struct{}{}:
		case <-late:
			return func() { t.quit(key, q) }, true, false
		}
	}
	return func() { <-q.turn; t.quit(key, q) }, waited, true
}

func (t *Turns[K]) join(key K) (q *queue, behind bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.queues == nil {
		t.queues = map[K]*queue{}
	}
	if q, behind = t.queues[key]; !behind {
		q = &queue{turn: make(chan struct{}, 1)}
		t.queues[key] = q
	}
	q.length++
	return q, behind
}

func (t *Turns[K]) quit(key K, q *queue) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if q.length--; q.length == 0 {
		delete(t.queues, key)
	}
}
