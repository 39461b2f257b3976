// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/actors/monitor/drift"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory/baseline"
)

// countDriftEvery is the pause between two counts for /metrics. A scrape must not wait for the disk, which the first count reads.
const countDriftEvery = 15 * time.Second

// baselines is the conductor's part in baselines.
type baselines struct {
	*drift.Watcher
	rounds drift.Rounds
	counts atomic.Pointer[map[string]*drift.Count] // nil until the first count
}

// watchBaselines starts counting the drift, and reading the machines again.
func (c *Conductor) watchBaselines(context.Context) error {
	b := &c.baselines
	c.spawn("drift", func(ctx context.Context) error {
		for going := true; going; going = ctxtime.Sleep(ctx, ctxtime.ToBeat(countDriftEvery)) {
			if counts, err := b.Count(ctx); err == nil {
				b.counts.Store(&counts)
			}
		}
		return nil
	})
	if c.cfg.BaselineInterval <= 0 {
		return nil
	}
	r := &b.rounds
	r.Watcher, r.Interval, r.Fleet, r.Silent, r.Logger = b.Watcher, max(c.cfg.BaselineInterval, time.Second), c.fleet, c.fleet.Sweep().Silent, c.log
	r.Visits, r.Place = &c.visits, c.placeOf
	r.Mine = func(n *node.Node) bool {
		d := c.drivers[n.Interfaces["power"]]
		return d != nil && d.Nameplate != nil && c.placement.Mine(n)
	}
	c.spawn("firmware readings", r.Run)
	return nil
}

// metrics sends nothing while there is no baseline.
func (b *baselines) metrics(out scrape) {
	counts := b.counts.Load()
	if counts == nil || len(*counts) == 0 {
		return
	}
	for name, count := range *counts {
		for _, state := range baseline.States {
			out.add("conductor_baseline_nodes", "Nodes by baseline and by how they compare with it"+everywhere, float64(count.Nodes[state]),
				prometheus.Labels{"baseline": name, "drift": string(state)})
		}
		if !count.Oldest.IsZero() {
			out.add("conductor_baseline_reading_age_seconds", "Age of the oldest reading of a baseline's nodes"+everywhere, time.Since(count.Oldest).Seconds(),
				prometheus.Labels{"baseline": name})
		}
	}
	for result, count := range map[string]uint64{"unchanged": b.rounds.Unchanged.Load(), "changed": b.rounds.Changed.Load(), "failed": b.rounds.Failed.Load()} {
		out.add("conductor_baseline_readings_total", "Periodic readings of firmware and BIOS settings.", float64(count), prometheus.Labels{"result": result})
	}
}
