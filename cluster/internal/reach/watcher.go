// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/cluster"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node/inventory/health"
)

// Gossip holds what this conductor says about itself. cluster.Membership implements it.
type Gossip interface {
	Self() cluster.Member
	Update(change func(*cluster.Member)) error
}

// Config is what a Watcher needs.
type Config struct {
	Reader
	Gossip  Gossip
	View    func() *cluster.View
	Call    func(ctx context.Context, conductor string, body []byte) ([]byte, error)
	Failure func(uuid string) health.Contact // of the node's last reading, if it is this conductor's
	Owned   func() int                       // counts this conductor's nodes in power sync
	Needed  func() bool                      // some node's drivers are only here
	Name    func(uuid string) string         // of a node
	Missed  func(nodes map[string]bool)      // is called each second with the nodes that fail only here
	Refused func(uuid string)                // counts a login that was refused in a comparison (S28)
	Logger  *slog.Logger
}

// peers returns the other running conductors of the group.
func (cfg *Config) peers() []cluster.Member {
	self := cfg.Gossip.Self()
	return slices.DeleteFunc(slices.Clone(cfg.View().Members), func(m cluster.Member) bool {
		return m.Name == self.Name || m.Group != self.Group || m.Joining
	})
}

// Watcher compares what one conductor reaches with its peers. It excuses nothing until Run.
type Watcher struct {
	report atomic.Pointer[Report]

	mu     sync.Mutex // guards ledger and all that is in it
	ledger ledger
}

// Excused notes a failed reading, and reports whether it must not count against its node. last says that it
// would begin a maintenance.
func (w *Watcher) Excused(uuid, subnet string, last bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ledger != nil && w.ledger.excused(time.Now(), uuid, subnet, last, !w.Report().draining())
}

// Report returns the current state.
func (w *Watcher) Report() Report {
	if r := w.report.Load(); r != nil {
		return *r
	}
	return Report{}
}

// Run watches until ctx ends. Decisions do not wait for BMCs: if the last peer drains, the nodes must return at once.
func (w *Watcher) Run(ctx context.Context, cfg Config) error {
	w.mu.Lock()
	w.ledger = ledger{}
	w.mu.Unlock()

	var rounds sync.WaitGroup
	defer rounds.Wait()
	rounds.Go(func() {
		refused := refusals{}
		for ctxtime.Sleep(ctx, ctxtime.ToBeat(time.Second)) {
			w.round(ctx, &cfg, refused)
		}
	})

	d := drainer{Config: &cfg, expected: expectedPeers{}}
	for ctxtime.Sleep(ctx, ctxtime.ToBeat(time.Second)) {
		w.mu.Lock()
		lost := w.ledger.loss()
		w.mu.Unlock()

		cfg.Missed(lost.nodes)
		report := d.follow(time.Now(), lost)
		w.report.Store(&report)
	}
	return nil
}

// round compares the subnets that are due. It sends nothing while all BMCs answer.
func (w *Watcher) round(ctx context.Context, cfg *Config, refused refusals) {
	isAside := cfg.Gossip.Self().Aside
	w.mu.Lock()
	w.ledger.prune(time.Now(), cfg.Failure, isAside)
	trials := w.ledger.plan(time.Now())
	w.mu.Unlock()
	if len(trials) == 0 {
		return
	}

	var nodes []string
	for _, t := range trials {
		nodes = append(nodes, t.asked...)
	}
	began := time.Now()
	result := cfg.compare(ctx, nodes, refused)
	for uuid, at := range refused {
		if !at.Before(began) {
			cfg.Refused(uuid)
		}
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, t := range trials {
		t.record(time.Now(), result, isAside)
	}
}
