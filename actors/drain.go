// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/node"
)

func errDraining(m node.Msg, uuid string) error {
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Outcome: node.NotDone, Text: "this conductor is shutting down: send the request again in a moment"}
}

// inflight counts the work that Drain waits for. Unlike with a sync.WaitGroup, the waiter may give up.
type inflight struct {
	draining atomic.Bool // written under mu

	mu   sync.Mutex // guards the fields below
	n    int
	idle chan struct{} // made by stop, and closed when no work is left
}

// begin counts work that begins. It returns false if the fleet is draining, so that none may.
func (i *inflight) begin() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.draining.Load() {
		return false
	}
	i.n++
	return true
}

// end counts work that has ended.
func (i *inflight) end() {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.n--; i.n == 0 && i.idle != nil {
		close(i.idle)
	}
}

// stop refuses new work, and returns a channel that is closed once none is in flight.
func (i *inflight) stop() <-chan struct{} {
	i.mu.Lock()
	defer i.mu.Unlock()
	if !i.draining.Swap(true) {
		if i.idle = make(chan struct{}); i.n == 0 {
			close(i.idle)
		}
	}
	return i.idle
}

// settled releases an outcome that is fully handled; o may be nil.
func (f *Fleet) settled(o *outcome) {
	if o != nil && o.leave != nil {
		o.leave()
		o.leave = nil
	}
	if o != nil && o.held {
		o.held = false
		f.running.end()
	}
}

// Drain refuses new requests, lets in-flight BMC commands finish and their outcomes be committed, and stops waiting for power states:
// those intents stay open and resume after the restart. It returns when no effect runs or ctx ends; then commands are cancelled.
func (f *Fleet) Drain(ctx context.Context) error {
	done := f.running.stop()
	f.cancel()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
	}
	f.cut()
	select {
	case <-done:
	case <-time.After(cutTime):
	}
	return ctx.Err()
}

// cutTime is how long cancelled commands may take to return.
const cutTime = time.Second

// Close stops all actors; requests that are still waiting are answered that their outcome is not known. Call it after
// Drain and after Run has returned.
func (f *Fleet) Close() {
	f.closing.Do(func() {
		f.running.stop()
		f.cancel()
		f.cut()
		f.sweep.Close()
		f.mu.Lock()
		seats := f.seats
		f.seats = map[string]*seat{}
		f.mu.Unlock()
		for _, s := range seats {
			if pid := s.occupant(); pid != nil {
				f.system.Root.Stop(pid)
			}
		}
		close(f.closed)
		f.workers.Close()
		f.system.Shutdown()
	})
}
