// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"time"

	"ferrite/internal/config"
	"ferrite/node"
)

// Settings are what a running fleet may be told again.
type Settings struct {
	SyncInterval  time.Duration `setting:"sync_power_state_interval"`                             // 0 = no power sync
	RecoveryEvery time.Duration `setting:"power_failure_recovery_interval"`                       // 0 = none
	LockRetry     time.Duration `setting:"node_locked_retry_attempts*node_locked_retry_interval"` // S8
	MaxWaiting    int           `setting:"max_waiting_requests"`                                  // for their nodes, at once; more are refused; 0 = the default
	// SubnetTopic is the first word of the subjects that tell of failing subnets; "" = they are not told.
	SubnetTopic string
	Policy      node.Policy // Update takes what its settings allow
}

// Settings are those of now.
func (f *Fleet) Settings() Settings { return *f.live.Load() }

// policy is the one of now.
func (f *Fleet) policy() node.Policy { return f.live.Load().Policy }

// Update takes other settings, from the next message of each node on; an operation under way keeps what its intent says.
// The power sweep keeps its phases: a new interval counts for every node from now on, and no two readings come closer
// together for it. How long a permit lasts, hardware types and interfaces stay (S9, L4).
func (f *Fleet) Update(s Settings) {
	f.updating.Lock()
	defer f.updating.Unlock()
	s = config.Complete(s)
	s.Policy = config.Reloaded(f.policy(), s.Policy)
	f.live.Store(&s)
	f.sweep.setInterval(s.SyncInterval, s.RecoveryEvery)
	f.mu.RLock()
	defer f.mu.RUnlock()
	for _, pid := range f.pids { // what takes part in the sweep may have changed
		f.system.Root.Send(pid, &retold{})
	}
}

// retold asks an actor to tell the sweep again what it knows.
type retold struct{}

func (a *nodeActor) retold() {
	if a.n != nil && a.entry != nil {
		a.f.sweep.update(a.entry, a.n)
	}
}
