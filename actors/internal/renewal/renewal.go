// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package renewal

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

const (
	roundPause = 4 * time.Second
	roundSize  = 20
	atOnce     = 4
	turnTime   = 3 * node.RenewalTime // a slow switch holds up the other nodes no longer

	firstPause   = 10 * time.Second
	longestPause = 5 * time.Minute
)

// retry says when a node may have its next turn; zero = it has had none.
type retry struct {
	at    time.Time
	pause time.Duration
}

// Run renews the nodes that are due, in rounds, until ctx ends.
func Run(ctx context.Context, due func() []*node.Node, renew func(ctx context.Context, uuid string)) {
	var retries map[string]retry
	for ctxtime.Sleep(ctx, roundPause) {
		var round []string
		round, retries = choose(due(), retries, time.Now())

		var turns errgroup.Group
		turns.SetLimit(atOnce)
		for _, uuid := range round {
			turns.Go(func() error {
				turn, cancel := context.WithTimeout(ctx, turnTime)
				defer cancel()
				renew(turn, uuid)
				return nil
			})
		}
		_ = turns.Wait() // none fails
	}
}

// choose returns the next round, and the retries of all that are due. Machines that are booting go first, then the longest wait.
func choose(due []*node.Node, before map[string]retry, now time.Time) (round []string, retries map[string]retry) {
	retries = map[string]retry{}
	var booting, running []string
	for _, n := range due {
		retries[n.UUID] = before[n.UUID]
		switch {
		case n.Intent != nil || before[n.UUID].at.After(now):
		case n.Paused != nil:
			booting = append(booting, n.UUID)
		default:
			running = append(running, n.UUID)
		}
	}

	slices.SortStableFunc(running, func(a, b string) int { return before[a].at.Compare(before[b].at) })
	round = slices.Concat(booting, running)
	round = round[:min(len(round), roundSize)]

	for _, uuid := range round {
		pause := min(max(2*before[uuid].pause, firstPause), longestPause)
		retries[uuid] = retry{at: now.Add(pause), pause: pause}
	}
	return round, retries
}
