// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
)

func (f *Fleet) drains(m node.Msg, uuid string) error {
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Text: "this conductor is shutting down: send the request again in a moment"}
}

// begin registers an effect; false = the fleet is draining and no effect may start.
func (f *Fleet) begin() bool {
	f.life.Lock()
	defer f.life.Unlock()
	if f.draining.Load() {
		return false
	}
	f.running.Add()
	return true
}

// settled releases an outcome that is fully handled; o may be nil.
func (f *Fleet) settled(o *outcome) {
	if o != nil && o.leave != nil {
		o.leave()
		o.leave = nil
	}
	if o != nil && o.held {
		o.held = false
		f.running.Done()
	}
}

// Drain refuses new requests, lets in-flight BMC commands finish and their outcomes be committed, and stops waiting for power states:
// those intents stay open and resume after the restart. It returns when no effect runs or ctx ends; then commands are cancelled.
func (f *Fleet) Drain(ctx context.Context) error {
	f.life.Lock()
	f.draining.Store(true)
	f.life.Unlock()
	f.cancel()
	done := f.running.Zero()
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
		f.life.Lock()
		f.draining.Store(true)
		f.life.Unlock()
		f.cancel()
		f.cut()
		f.sweep.Close()
		f.mu.Lock()
		pids := f.pids
		f.pids = map[string]*actor.PID{}
		f.mu.Unlock()
		for _, pid := range pids {
			f.system.Root.Stop(pid)
		}
		close(f.closed)
		f.workers.close()
		f.system.Shutdown()
	})
}
