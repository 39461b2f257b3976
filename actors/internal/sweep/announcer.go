// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
)

// announcer compares what this conductor sees of its subnets with the outages in the log, and writes the difference. It polls rather
// than follows events: a failed write, an election, a restart or a dead conductor then needs no code of its own.
type announcer struct {
	nets        *networks
	cfg         *Config
	dead        map[node.Owner]time.Time // dead conductors that records name, and when each was first seen dead
	cut         bool                     // there was no contact to the log's leader in the last round
	reconnected time.Time                // when contact returned; zero = it was never lost
	stuck       bool                     // a failure to write was already logged
}

const (
	announceEvery   = time.Second
	announceRetry   = 100 * time.Millisecond // after a conflict with another conductor's write
	announceTimeout = 5 * time.Second        // for one write
	contactLost     = 2 * time.Second        // S7
)

// announceOutages keeps the outages in the log up to date until ctx ends.
func (n *networks) announceOutages(ctx context.Context) {
	a := &announcer{nets: n, cfg: n.cfg}
	for ctx.Err() == nil {
		select {
		case <-time.After(ctxtime.ToBeat(a.round(ctx))):
		case <-n.changed:
		case <-ctx.Done():
		}
	}
}

// round writes what has changed, and returns the time until the next round.
func (a *announcer) round(ctx context.Context) time.Duration {
	now, pause := time.Now(), announceEvery
	if cut := now.Sub(a.cfg.Store.LeaderContact()) > contactLost; cut || a.cut {
		if a.cut = cut; cut {
			return pause // nothing can be written
		}
		a.reconnected = now
	}
	stored, local := a.nets.storedOutages(), map[string]subnetState{}
	for name := range stored {
		local[name] = subnetState{}
	}
	for name, u := range a.nets.snapshot {
		if !u.downAt.IsZero() {
			local[name] = u
		}
	}
	if len(local) == 0 {
		return pause
	}
	living := a.cfg.Members()
	a.trackDead(now, stored, living)
	for _, name := range slices.Sorted(maps.Keys(local)) {
		before := stored[name]
		if before.rev != 0 && before.outage == nil {
			continue
		}
		err := a.write(ctx, name, before, a.observe(now, local[name], before.outage, len(living) > 1))
		switch _, conflict := errors.AsType[*persistence.Conflict](err); {
		case ctx.Err() != nil:
			return pause
		case conflict:
			pause = announceRetry
		case err != nil && !a.stuck:
			a.stuck = true
			a.cfg.Logger.Warn("the failure of a subnet cannot be reported yet, trying again", "subnet", name, "error", err)
		case err == nil:
			a.stuck = false
		}
	}
	return pause
}

// trackDead notes since when the conductors named in records have been dead.
func (a *announcer) trackDead(now time.Time, stored map[string]storedOutage, living []node.Owner) {
	dead := map[node.Owner]time.Time{}
	for _, o := range stored {
		if o.outage == nil {
			continue
		}
		for name, incarnation := range o.outage.Seen {
			if who := (node.Owner{Name: name, Incarnation: incarnation}); who != a.cfg.Self && !slices.Contains(living, who) {
				if dead[who] = a.dead[who]; dead[who].IsZero() {
					dead[who] = now
				}
			}
		}
	}
	a.dead = dead
}

// rereadTime is how long it takes until new owners of nodes have read them: each has its turn once an interval.
func (a *announcer) rereadTime() time.Duration {
	return a.nets.settings.Load().Interval + 2*a.cfg.Settle
}

// observe turns the state of a subnet into an observation. An outage is over when no earlier reading can fail any more, here or at
// another conductor, and when nodes that have left have been read by their new owners.
func (a *announcer) observe(now time.Time, u subnetState, o *outage, others bool) observation {
	announced := o != nil && o.Seen[a.cfg.Self.Name] == a.cfg.Self.Incarnation
	switch {
	case u.downAt.IsZero(), !u.active && !others:
		return observation{over: true}
	case !u.active && u.nodesLeft:
		return observation{over: now.Sub(u.upAt) >= a.rereadTime()}
	case !u.active:
		return observation{over: now.Sub(u.upAt) >= a.cfg.Settle}
	case u.follows: // otherwise two conductors that follow each other would never see the end
		return observation{over: true}
	case !announced && u.downAt.Before(a.reconnected) && now.Sub(a.reconnected) < a.rereadTime():
		// This conductor had no contact to the log either, so it may have been the one that was cut off. That is known when all nodes
		// have been read again.
		return observation{}
	}
	return observation{down: true, late: u.expired, since: u.downAtWall}
}

// write commits the change that an observation implies, if any.
func (a *announcer) write(ctx context.Context, name string, before storedOutage, mine observation) error {
	next, events := before.outage.next(mine, a.cfg.Self, a.nets.settings.Load().Topic, func(who node.Owner) bool {
		at, dead := a.dead[who]
		return dead && time.Since(at) >= a.rereadTime()
	})
	if before.outage.equal(next) {
		return nil
	}
	if cmp.Or(next, before.outage).Topic == "" {
		events = nil
	}
	tx, err := a.nets.outageTx(name, before, next, events)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	if _, err := a.cfg.Store.Commit(ctx, tx); err != nil {
		return err
	}
	for _, event := range events {
		a.cfg.Logger.Warn("the failure of a subnet was reported", "subnet", name, "is", event)
	}
	return nil
}
