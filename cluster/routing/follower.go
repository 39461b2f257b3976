// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"ferrite/cluster"
	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
)

// Times of S7: without contact to the log's leader a View is frozen first, then what this conductor holds may be claimed.
const (
	FreezeAfter = 2 * time.Second
	CutAfter    = 5 * time.Second
)

// Follower passes the newest gossip View to Placement once a later read of the log has succeeded, unless S7 has frozen the View. It
// also handles members that join and leave.
type Follower struct {
	Name       string // of this conductor
	Place      *Placement
	Membership *cluster.Membership
	Ours       func(v *cluster.View) *cluster.View // without the members of other clusters
	Store      persistence.Store
	Calls      *cluster.Router
	Fleet      Rebalancer
	Active     func() int            // counts the nodes that the power sweep knows
	Moved      func(v *cluster.View) // is called with a View before nodes are placed by it
	Logger     *slog.Logger

	views         atomic.Uint64 // number of Views adopted
	takeoverTimes takeoverTimes
}

// Rebalancer activates the nodes that are now wanted here and drops the others. Package actors implements it.
type Rebalancer interface {
	Rebalance() (gained, left int)
}

// Stats are what a follower counts.
type Stats struct {
	Views     uint64 // number of Views adopted
	Takeovers Takeovers
}

// Stats returns the counters. A nil Follower, as in a lone conductor, returns zeros.
func (f *Follower) Stats() Stats {
	if f == nil {
		f = &Follower{}
	}
	return Stats{f.views.Load(), f.takeoverTimes.figures()}
}

// Run follows until ctx ends.
func (f *Follower) Run(ctx context.Context) error {
	frozen, known := false, f.Membership.View()
	var disk lowDisk
	gaveAway := false
	var sure *proof // for the newest View; nil = none is needed
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-f.Membership.Changes():
		case <-time.After(ctxtime.ToBeat(200 * time.Millisecond)):
		case <-sure.pending():
			sure.came = true
		}
		now := f.Ours(f.Membership.View())
		for _, m := range known.Members { // no call waits for a dead member, even while frozen
			if !now.Lives(m.Name, m.Incarnation) {
				f.Logger.Warn("a conductor is gone", "name", m.Name)
				f.takeoverTimes.lost()
				f.Calls.Gone(m.Remote)
			}
		}
		known = now
		for _, m := range now.Members { // nor for a member that has lost the log: it cannot finish anything (S6, S7)
			if m.Cut && m.Name != f.Name {
				f.Calls.GiveUp(m.Remote)
			}
		}
		quiet := time.Since(f.Store.LeaderContact())
		leader, _, _ := f.Store.Role()
		_, seen := now.Find(leader)
		lone := leader != "" && !seen // the log has a leader that gossip considers dead, so gossip is wrong
		f.Place.noteLeader(leader, lone && quiet <= FreezeAfter)
		if !lone {
			f.Calls.Keep(remotes(now))
		}
		if away := disk.givesAway(time.Now(), f.Store.Stats().DiskLow, f.Membership.Self(), now); away != gaveAway {
			if gaveAway = away; away {
				f.Logger.Warn("the disk is nearly full: this conductor gives its nodes to the others until there is room")
			} else {
				f.Logger.Info("this conductor takes nodes again")
			}
		}
		if cut := quiet > CutAfter || gaveAway; cut != f.Membership.Self().Cut {
			if err := f.Membership.Update(func(m *cluster.Member) { m.Cut = cut }); err != nil {
				f.Logger.Error("the other conductors cannot be told that this one is cut off from the log, or is not any more", "error", err)
			}
			now = f.Ours(f.Membership.View()) // the previous View has our old state
		}
		if full := f.Store.Stats().DiskLow; full != f.Membership.Self().Full {
			if err := f.Membership.Update(func(m *cluster.Member) { m.Full = full }); err != nil {
				f.Logger.Error("the other conductors cannot be told that this one is short of disk, or is not any more", "error", err)
			}
		}
		if is := quiet > FreezeAfter; is != frozen {
			frozen = is
			if frozen {
				f.Logger.Warn("no contact to the leader of the log: this conductor takes no node and starts nothing until there is one")
			} else {
				f.Logger.Info("the leader of the log is heard again")
			}
		}
		f.Place.known.Store(now)
		switch {
		case frozen || lone:
			f.Place.old.Store(true)
		case !now.Same(f.Place.view.Load()) && sure.of(now) && sure.came:
			f.adopt(ctx, now)
		case !now.Same(f.Place.view.Load()):
			if !sure.of(now) {
				sure = f.prove(ctx, sure, now)
			}
		case f.Place.old.Swap(false): // no member has joined or left meanwhile
			f.Fleet.Rebalance()
		}
	}
}

// proof is a read index that began after a View was seen. Without one a View assigns no nodes: a conductor that sees no other
// conductor any more may be the one that is cut off, and the gossip notices that before the silence of the log's leader does (S3, S7).
type proof struct {
	seq  uint64        // of the View
	done chan struct{} // closed once the read index has come
	stop context.CancelFunc
	came bool // done was seen closed
}

// prove retries a read index for a View until it succeeds. It replaces the previous proof.
func (f *Follower) prove(ctx context.Context, before *proof, v *cluster.View) *proof {
	if before != nil {
		before.stop()
	}
	ctx, cancel := context.WithCancel(ctx)
	p := &proof{seq: v.Seq, done: make(chan struct{}), stop: cancel}
	go func() {
		defer cancel()
		for ctx.Err() == nil {
			if _, err := f.Store.ReadIndex(ctx); err == nil {
				close(p.done)
				return
			}
			ctxtime.Sleep(ctx, 20*time.Millisecond)
		}
	}()
	return p
}

// of reports whether the proof is for v.
func (p *proof) of(v *cluster.View) bool { return p != nil && p.seq == v.Seq }

// pending returns a channel that is closed when the proof arrives; nil = none is pending.
func (p *proof) pending() <-chan struct{} {
	if p == nil || p.came {
		return nil
	}
	return p.done
}

// remotes returns the members' call addresses.
func remotes(v *cluster.View) (out []string) {
	for _, m := range v.Members {
		out = append(out, m.Remote)
	}
	return out
}

// adopt makes a View the one that places nodes.
func (f *Follower) adopt(ctx context.Context, v *cluster.View) {
	before := f.Place.view.Swap(v)
	f.Place.old.Store(false)
	f.views.Add(1)
	for _, m := range v.Members {
		if !before.Lives(m.Name, m.Incarnation) {
			f.Logger.Info("a conductor is here", "name", m.Name, "version", m.Version, "group", m.Group)
		}
	}
	f.Moved(v)
	began := time.Now()
	gained, left := f.Fleet.Rebalance()
	f.watchTakeover(ctx, gained)
	if gained+left > 0 {
		f.Logger.Info("nodes placed anew", "members", len(v.Members), "gained", gained, "left", left, "took", time.Since(began).Round(time.Millisecond))
	}
}
