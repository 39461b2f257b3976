// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"sync/atomic"

	"ferrite/actors/internal/latency"
	"ferrite/actors/internal/sweep"
)

// counters are what a fleet counts since its start.
type counters struct {
	actors, operations                atomic.Int64
	commits, conflicts                atomic.Uint64
	parked, lockRefusals, quarantined atomic.Uint64
	released, claims                  atomic.Uint64
	shed, selfOffs                    atomic.Uint64
}

// Stats are a fleet's figures for metrics, benches and the demo.
type Stats struct {
	sweep.Stats
	Actors, Operations                int64  // now
	Waiting                           int64  // requests that wait for their node's actor, now
	Queued                            int    // operations that wait for a slot, now
	Shed                              uint64 // requests refused because too many wait
	Commits, Conflicts, Fenced        uint64 // since start
	Expired                           uint64 // permits that had expired at send time (S9)
	Renewed                           uint64 // permits that aged while their operation waited, and were renewed (S9)
	Parked, LockRefusals, Quarantined uint64
	Released                          uint64 // operations ended by force (S13)
	SelfOffs                          uint64 // times that a machine has switched itself off (P14)
	Claims                            uint64 // nodes that this conductor became the owner of by a write (S4)
}

// Stats reads the counters.
func (f *Fleet) Stats() Stats {
	s := &f.stats
	return Stats{
		Actors: s.actors.Load(), Operations: s.operations.Load(), Waiting: f.waiting.count(), Commits: s.commits.Load(), Conflicts: s.conflicts.Load(),
		Fenced: f.permits.Fenced.Load(), Parked: s.parked.Load(), LockRefusals: s.lockRefusals.Load(), Quarantined: s.quarantined.Load(), Released: s.released.Load(), Claims: s.claims.Load(),
		SelfOffs: s.selfOffs.Load(), Queued: f.slots.Len(), Shed: s.shed.Load(), Expired: f.permits.Expired.Load(), Renewed: f.permits.Renewed.Load(), Stats: f.sweep.Stats(),
	}
}

// SubnetFailures counts the subnet outages in the log that this conductor reports now. Each is reported by exactly one conductor.
func (f *Fleet) SubnetFailures() int { return f.sweep.Outages() }

// Latency is one histogram of BMC request times.
type Latency = latency.Histogram

// LatencyBounds are the upper bounds of its buckets, in seconds.
var LatencyBounds = latency.Bounds

// Latencies reads the histograms that have counted anything.
func (f *Fleet) Latencies() []Latency { return f.times.Read() }
