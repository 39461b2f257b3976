// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "sync"

// inflight counts operations in flight. Unlike with a sync.WaitGroup, a waiter may give up: Zero is a channel.
type inflight struct {
	mu   sync.Mutex // guards below
	n    int
	zero chan struct{} // closed when n reaches 0; nil = nobody waits
}

// Add counts an operation that begins.
func (i *inflight) Add() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.n++
}

// Done counts an operation that has ended.
func (i *inflight) Done() {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.n--; i.n == 0 && i.zero != nil {
		close(i.zero)
		i.zero = nil
	}
}

// Zero is closed once none is in flight.
func (i *inflight) Zero() <-chan struct{} {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.n == 0 {
		done := make(chan struct{})
		close(done)
		return done
	}
	if i.zero == nil {
		i.zero = make(chan struct{})
	}
	return i.zero
}
