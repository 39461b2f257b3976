// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package broadcast wakes all goroutines that wait for an event.
package broadcast

import "sync"

// Event happens any number of times. Its zero value is ready for use, from any goroutine.
type Event struct {
	mu sync.Mutex
	ch chan struct{} // nil = nobody waits
}

// Next returns a channel that the next Fire closes. Take it before checking the condition, or a wake-up is missed.
func (e *Event) Next() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ch == nil {
		e.ch = make(chan struct{})
	}
	return e.ch
}

// Fire wakes all waiters.
func (e *Event) Fire() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ch != nil {
		close(e.ch)
		e.ch = nil
	}
}
