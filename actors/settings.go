// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"time"

	"ferrite/actors/internal/sweep"
	"ferrite/internal/config"
	"ferrite/node"
)

// Settings are the options that can change while a fleet runs.
type Settings struct {
	SyncInterval  time.Duration `setting:"sync_power_state_interval"`                             // 0 = no power sync
	RecoveryEvery time.Duration `setting:"power_failure_recovery_interval"`                       // 0 = none
	PowerOnEvery  time.Duration `setting:"forced_power_on_interval"`                              // P10; 0 = no stagger
	LockRetry     time.Duration `setting:"node_locked_retry_attempts*node_locked_retry_interval"` // S8
	MaxWaiting    int           `setting:"max_waiting_requests"`                                  // requests that may wait for their nodes; more are refused; 0 = the default
	// SubnetTopic is the subject prefix of subnet outage notifications; "" = none are published.
	SubnetTopic string
	EventFormat string      // notification_format, for those notifications
	Policy      node.Policy // Update takes what its settings allow
}

func (s *Settings) forSweep() sweep.Settings {
	return sweep.Settings{Interval: s.SyncInterval, Recovery: s.RecoveryEvery, Stagger: s.PowerOnEvery, Topic: s.SubnetTopic, Format: s.EventFormat, Policy: &s.Policy}
}

// Settings returns the current settings.
func (f *Fleet) Settings() Settings { return *f.live.Load() }

// policy returns the current policy.
func (f *Fleet) policy() node.Policy { return f.live.Load().Policy }

// Update applies new settings, from the next message of each node on; an operation under way keeps what its intent says. The power
// sweep keeps its phases: a new interval applies to every node from now on, and no two readings come closer together as a result.
// Permit validity, hardware types and interfaces do not change (S9, L4).
func (f *Fleet) Update(s Settings) {
	f.updating.Lock()
	defer f.updating.Unlock()
	s = config.Complete(s)
	s.Policy = config.Reloaded(f.policy(), s.Policy)
	f.live.Store(&s)
	f.sweep.Configure(s.forSweep())
	f.mu.RLock()
	defer f.mu.RUnlock()
	for uuid, s := range f.seats { // the set of nodes in the sweep may have changed
		f.send(uuid, s, &retold{})
	}
}

// retold makes an actor refresh its entry in the sweep.
type retold struct{}

func (a *nodeActor) retold() {
	if a.n != nil {
		a.f.sweep.Track(a.n)
	}
}
