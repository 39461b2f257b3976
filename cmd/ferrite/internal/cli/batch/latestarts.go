// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// A start that waits for an earlier power-off shows only among its node's obstacles. These bound the search for such nodes.
const (
	lateStartPause = 5 * time.Second
	lateStartAsks  = 20 // nodes after each pause
)

// tellLateStarts says which awaited nodes wait with their start, and until when, until stop is called. An error only leaves that unsaid.
// A command with steps shows by itself where its nodes are.
func (m *Runner) tellLateStarts(ctx context.Context) (stop func()) {
	if !m.Wait || m.job.api == nil || m.job.dryRun || m.Steps != nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for ctxtime.Sleep(ctx, lateStartPause) {
			asked := 0
			for name := range m.underWay(ctx) { // in a random order, so each gets its turn
				m.tellLateStart(ctx, name)
				if asked++; asked == lateStartAsks {
					break
				}
			}
		}
	}()
	return func() {
		cancel()
		<-ended
	}
}

func (m *Runner) tellLateStart(ctx context.Context, name string) {
	list, err := m.job.api.Obstacles(ctx, name)
	if err != nil {
		return
	}
	for _, o := range list.Obstacles {
		if o.Kind == "late_power_off" {
			m.holdups.tell(name, o.Reason+" "+o.Ends)
		}
	}
}

// underWay returns the nodes that this process or its job is waiting for.
func (m *Runner) underWay(ctx context.Context) map[string]bool {
	names := map[string]bool{}
	for name := range m.flights.byName.Range {
		names[name.(string)] = true
	}
	if id := m.followed.Load(); id != nil {
		for n, err := range m.job.api.JobNodes(ctx, *id, "running") {
			if err != nil {
				break
			}
			names[cmp.Or(n.Name, n.UUID)] = true
		}
	}
	return names
}
