// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"context"
	"strings"

	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// The default limit, "auto", follows the size of the fleet, and counts only erasures that nobody has confirmed.

const (
	autoShare = 10 // one in so many machines in use may be torn down in an hour
	autoLeast = 50

	keptCounts = int(window/expiryEvery) + 1
)

// Auto reports whether the limit is the default.
func (l *Limiter) Auto() bool { return l.setting == config.Auto }

// Limit returns how many machines may be torn down in an hour; 0 = any number.
func (l *Limiter) Limit() int {
	if !l.Auto() {
		return l.setting
	}
	return min(max(l.counts()[0]/autoShare, autoLeast), config.MostTeardowns)
}

// counts returns the census. Until there is one, it counts what stands for the hour before the start: the machines in use, and those that
// were torn down in that hour.
func (l *Limiter) counts() []int {
	if counts := l.census.Load(); counts != nil {
		return *counts
	}
	count := l.countInUse()
	for _, m := range l.Read().Machines {
		if n, found := l.store.Node(m.Node); !found || !n.InUse() {
			count++
		}
	}
	return []int{count}
}

func (l *Limiter) countInUse() (count int) {
	l.store.Nodes(nil, func(n *node.Node) bool {
		if n.InUse() {
			count++
		}
		return true
	})
	return count
}

// takeCensus leaves the first count out while the replica may be behind, as on a new member.
func (l *Limiter) takeCensus(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, expiryEvery)
	defer cancel()

	if earlier := l.census.Load(); earlier != nil {
		counts := append(*earlier, l.countInUse())
		l.census.Store(new(counts[max(len(counts)-keptCounts, 0):]))
	} else if _, err := l.store.ReadIndex(ctx); err == nil {
		l.census.Store(new(l.counts()))
	}
}

// exempts reports whether a request is none that the default limit counts.
func (l *Limiter) exempts(uuid string, meta node.Meta, m node.Msg) bool {
	if !l.Auto() {
		return false
	}
	request, provisions := m.(node.SetProvision)
	n, found := l.store.Node(uuid)
	if !provisions || !found || l.ofConfirmedJob(meta) {
		return true
	}
	return !l.plan(n, request).Acts.Has(gate.Erases) // fake interfaces change no disk
}

// ofConfirmedJob reports whether a request comes from a job whose count of machines in use was confirmed or stated.
func (l *Limiter) ofConfirmedJob(meta node.Meta) bool {
	if meta.Ticket.ID == "" {
		return meta.Batch && meta.DryRun // a job's rehearsal has no ticket, and its real request follows
	}
	id, _, _ := strings.Cut(meta.Ticket.ID, "/")
	record, _ := l.store.Get(persistence.Key{Kind: persistence.KindJob, ID: id})
	job, found := record.Value.(*inventory.Job)
	return found && job.Spec.CountConfirmed()
}
