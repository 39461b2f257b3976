// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/cluster/conductor"
)

const (
	statusLive  = 500 * time.Millisecond // refresh interval on a terminal
	statusLines = 5 * time.Second        // interval between lines otherwise
	rateOver    = 5 * time.Second        // syncs/s are an average over this
)

// watch shows the status until ctx ends, --for is over or a part has failed.
func (d *demo) watch(ctx context.Context) error {
	every := statusLines
	if d.screen.Live() {
		every = statusLive
	}
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	over := after(d.o.ends)
	var r rate
	r.add(time.Now(), d.conductor.Stats().Syncs)
	for {
		s := d.conductor.Stats()
		d.screen.Status(d.statusLine(s, r.add(time.Now(), s.Syncs)))
		select {
		case <-ctx.Done():
			return nil
		case <-over:
			return nil
		case err := <-d.conductor.Failed():
			return err
		case err := <-d.failed:
			return err
		case <-ticker.C:
		}
	}
}

// statusLine shows nodes by provision and power state, syncs/s and the notification count.
func (d *demo) statusLine(s conductor.Stats, perSecond float64) string {
	line := fmt.Sprintf("%d nodes: %s | %s | %.0f syncs/s", s.Nodes, counts(s.ByProvision), counts(s.ByPower), perSecond)
	if s.SyncFailures > 0 {
		line += fmt.Sprintf(", %d failed", s.SyncFailures)
	}
	return line + fmt.Sprintf(" | %d notifications | %d BMC sessions", s.Published, d.sessions())
}

// counts is "available 199, active 1": most first.
func counts(m map[string]int) string {
	keys := slices.SortedFunc(maps.Keys(m), func(a, b string) int { return cmp.Or(cmp.Compare(m[b], m[a]), cmp.Compare(a, b)) })
	for i, k := range keys {
		keys[i] = fmt.Sprintf("%s %d", k, m[k])
	}
	return strings.Join(keys, ", ")
}

// rate turns a counter into a speed.
type rate struct{ seen []reading }

type reading struct {
	at time.Time
	n  uint64
}

// add takes a reading and returns the speed since the oldest one that is kept.
func (r *rate) add(at time.Time, n uint64) float64 {
	r.seen = append(r.seen, reading{at, n})
	for len(r.seen) > 2 && at.Sub(r.seen[1].at) >= rateOver {
		r.seen = r.seen[1:]
	}
	past := at.Sub(r.seen[0].at).Seconds()
	if past <= 0 {
		return 0
	}
	return float64(n-r.seen[0].n) / past
}
