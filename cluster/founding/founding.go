// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package founding

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"ferrite/cluster"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
)

// Candidate is a conductor that has joined the gossip.
type Candidate struct {
	Name       string
	Expect     int      // members that a new cluster begins with
	Join       []string // gossip addresses of other conductors
	Membership *cluster.Membership
	Log        *slog.Logger

	warned atomic.Bool // a member of another cluster has been logged
}

// Gather waits until it is clear whether this conductor begins the log. If no member has a log, the first by name begins one
// once all expected members are present.
func (c *Candidate) Gather(ctx context.Context, fresh bool) (begin bool, err error) {
	const settled = time.Second // for so long nothing may have changed before a log begins
	tell := time.NewTicker(5 * time.Second)
	defer tell.Stop()
	var since, told time.Time
	var last uint64
	for {
		v := c.Membership.View()
		if v.Seq != last || since.IsZero() {
			last, since = v.Seq, time.Now()
		}
		begin, ready := begins(v, c.Name, c.Expect, fresh)
		if begin && c.Expect == 1 && c.Membership.Others() {
			begin, ready = false, false // it has peers to join, but is not configured to found a cluster
		}
		if ready && (!begin || c.Expect == 1 || time.Since(since) > settled) {
			return begin, nil
		}
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-tell.C:
			if time.Since(told) < time.Minute {
				continue
			}
			told = time.Now()
			c.Log.Warn("waiting for the other conductors", "here", v.Names(), "wanted", c.Expect, "join", c.Join, "hint", waitingHint(c.Expect))
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func waitingHint(expect int) string {
	if expect > 1 {
		return "start the others; if they run, check their cluster key and that the gossip port is open for TCP and UDP"
	}
	return "to begin a new cluster, give all of its conductors --bootstrap-expect with their number"
}

// begins reports whether self begins the log, and whether the founder is decided yet.
func begins(v *cluster.View, self string, expect int, fresh bool) (begin, ready bool) {
	if !fresh {
		return false, true
	}
	if slices.ContainsFunc(v.Members, func(m cluster.Member) bool { return m.Name != self && !m.Fresh }) {
		return false, true // a log exists
	}
	if len(v.Members) < expect || len(v.Members) == 0 {
		return false, false
	}
	return v.Members[0].Name == self, true
}

// WaitsFor describes what Gather waits for. The text follows the words "waits for".
func (c *Candidate) WaitsFor() string {
	v, want, at := c.Membership.View(), c.Expect, strings.Join(c.Join, ", ")
	if want == 1 {
		return "the conductors that it shall join, because its data folder is new: nobody answers at " + at
	}
	whom := "the cluster to begin"
	if more := want - len(v.Members); more == 1 {
		whom = "1 more conductor"
	} else if more > 1 {
		whom = fmt.Sprintf("%d more conductors", more)
	}
	return fmt.Sprintf("%s: a new cluster begins with %d, here: %s; looked for at %s", whom, want, prose.And(v.Names()), at)
}

// MeetVoters waits until the gossip knows a majority of the log's voters: a conductor that thought itself
// alone would take every node.
func (c *Candidate) MeetVoters(ctx context.Context, list func() []string) {
	for began := time.Now(); ctx.Err() == nil && time.Since(began) < 30*time.Second; ctxtime.Sleep(ctx, 10*time.Millisecond) {
		v, voters, here := c.Membership.View(), list(), 0
		for _, name := range voters {
			if _, ok := v.Find(name); ok {
				here++
			}
		}
		if here > len(voters)/2 {
			return
		}
	}
	c.Log.Warn("the log answers, but the gossip does not know its members: check --gossip-listen and --join, UDP and TCP", "members", c.Membership.View().Names())
}

// Patience is how long followers tolerate a silent leader, by gossip profile: as long as the profile tolerates a pause.
var Patience = map[string]time.Duration{"": 500 * time.Millisecond, "fast": 500 * time.Millisecond, "mid": time.Second, "lan": 1500 * time.Millisecond}
