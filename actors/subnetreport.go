// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/persistence"
)

// subnetReporter compares what this conductor sees of its subnets with what the log says, and writes the difference. It polls rather
// than follow events: a failed write, an election, a restart or a dead conductor then needs no code of its own.
type subnetReporter struct {
	f     *Fleet
	dead  map[node.Owner]time.Time // dead conductors that records name, and when each was first seen dead
	cut   bool                     // there was no contact to the log's leader at the last report
	heard time.Time                // when contact returned; zero = it was never lost
	stuck bool                     // the failure to report was already logged
}

const (
	reportInterval = time.Second            // between two reports
	reportRetry    = 100 * time.Millisecond // after a conflict with another conductor's write
	reportTimeout  = 5 * time.Second        // for one write
	contactLost    = 2 * time.Second        // as S7 has it
)

// reportSubnets reports failing subnets until ctx ends.
func (f *Fleet) reportSubnets(ctx context.Context) {
	r := &subnetReporter{f: f, dead: map[node.Owner]time.Time{}}
	for ctx.Err() == nil {
		pause := time.NewTimer(r.report(ctx))
		select {
		case <-ctx.Done():
		case <-f.sweep.nets.poked:
		case <-pause.C:
		}
		pause.Stop()
	}
}

// report writes what has changed, and returns the time until the next report.
func (r *subnetReporter) report(ctx context.Context) time.Duration {
	f, now := r.f, time.Now()
	if cut := now.Sub(f.cfg.Store.LeaderContact()) > contactLost; cut || r.cut {
		if r.cut = cut; cut {
			return reportInterval // nothing can be written
		}
		r.heard = now
	}
	events, here := f.netEvents(), map[string]*subnet{}
	for _, u := range f.sweep.nets.failed() {
		here[u.name] = u
	}
	if len(events) == 0 && len(here) == 0 {
		return reportInterval
	}
	living := f.cfg.Members()
	r.count(now, events, living)
	names := map[string]bool{}
	for name := range events {
		names[name] = true
	}
	for name := range here {
		names[name] = true
	}
	again := reportInterval
	for _, name := range slices.Sorted(maps.Keys(names)) {
		before := events[name]
		if before.rev != 0 && before.e == nil {
			continue
		}
		err := r.step(ctx, name, before, r.share(now, here[name], before.e, len(living) > 1))
		var conflict *persistence.Conflict
		switch {
		case ctx.Err() != nil:
			return again
		case errors.As(err, &conflict):
			again = reportRetry
		case err != nil && !r.stuck:
			r.stuck = true
			f.cfg.Logger.Warn("the failure of a subnet cannot be told yet, trying again", "subnet", name, "error", err)
		case err == nil:
			r.stuck = false
		}
	}
	return again
}

// count tracks since when the conductors named in records have been dead.
func (r *subnetReporter) count(now time.Time, events map[string]openEvent, living []node.Owner) {
	dead := map[node.Owner]time.Time{}
	for _, o := range events {
		if o.e == nil {
			continue
		}
		for name, incarnation := range o.e.Seen {
			who := node.Owner{Name: name, Incarnation: incarnation}
			if slices.Contains(living, who) || who == r.self() {
				continue
			}
			if dead[who] = r.dead[who]; dead[who].IsZero() {
				dead[who] = now
			}
		}
	}
	r.dead = dead
}

func (r *subnetReporter) self() node.Owner {
	return node.Owner{Name: r.f.cfg.Self.Name, Incarnation: r.f.cfg.Self.Incarnation}
}

// passed is how long it takes until new owners of nodes have read them: each has its turn once an interval.
func (r *subnetReporter) passed() time.Duration {
	return r.f.live.Load().SyncInterval + 2*r.f.cfg.SubnetSettle
}

// share is what this conductor sees of a subnet. An outage is reported as over when no earlier reading can fail any more, here or at
// another conductor, and when nodes that have left have been read by their new owners.
func (r *subnetReporter) share(now time.Time, u *subnet, e *netEvent, others bool) shareSeen {
	if u == nil {
		return shareSeen{over: true}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	quiet := now.Sub(u.until)
	seen := shareSeen{down: u.down.Load(), late: u.late, since: u.wall}
	switch {
	case seen.down && u.follows: // otherwise two conductors that follow each other would never see the end
		return shareSeen{over: true}
	case seen.down && r.doubted(now, u, e):
		return shareSeen{}
	case seen.down:
	case !others:
		seen.over = true
	case u.lost:
		seen.over = quiet >= r.passed()
	default:
		seen.over = quiet >= r.f.cfg.SubnetSettle
	}
	return seen
}

// doubted reports whether it may have been this conductor that was cut off, and not the subnet: it had no contact to the log
// either. That is known when all nodes have been read since. mu of u is held.
func (r *subnetReporter) doubted(now time.Time, u *subnet, e *netEvent) bool {
	if e != nil && e.Seen[r.f.cfg.Self.Name] == r.f.cfg.Self.Incarnation {
		return false // already reported
	}
	return u.since.Before(r.heard) && now.Sub(r.heard) < r.passed()
}

// step writes the change that the observation implies, if any.
func (r *subnetReporter) step(ctx context.Context, name string, before openEvent, mine shareSeen) error {
	f := r.f
	if before.e == nil && !mine.down {
		return nil
	}
	next, told := before.e.next(mine, r.self(), f.live.Load().SubnetTopic, func(who node.Owner) bool {
		at, dead := r.dead[who]
		return dead && time.Since(at) >= r.passed()
	})
	if before.e.same(next) {
		return nil
	}
	tx, err := f.netEventTx(name, before, next, told)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	if _, err := f.cfg.Store.Commit(ctx, tx); err != nil {
		return err
	}
	for _, what := range told {
		f.cfg.Logger.Warn("the failure of a subnet was told", "subnet", name, "is", what)
	}
	return nil
}
