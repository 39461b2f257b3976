// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/actors/monitor/visits"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory/baseline"
	"ferrite/node/inventory/health"
)

const (
	readers       = 32 // machines that are read at once; users' readings keep half of the actors' places
	commitTimeout = 30 * time.Second
)

// Fleet sends a request to a node's actor.
type Fleet interface {
	Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error)
}

// Rounds reads each of this conductor's machines that has a baseline once in each interval. It changes nothing on them.
type Rounds struct {
	Watcher  *Watcher
	Interval time.Duration
	Fleet    Fleet
	Mine     func(*node.Node) bool  // whether this conductor owns a node, and its driver can read it
	Silent   func(uuid string) bool // whether the power sync gets no answer from its BMC
	Logger   *slog.Logger

	Visits *visits.Scheduler
	Place  func(*node.Node) visits.Visit // says where a node's BMC is

	Unchanged, Changed, Failed atomic.Uint64 // readings since the start
}

// Run works until ctx ends. The wall clock says whose turn it is, so that restarts neither repeat the first slots nor starve the last.
func (r *Rounds) Run(ctx context.Context) error {
	length := r.Interval / slots
	for turn := time.Now().UnixNano()/int64(length) + 1; ; turn++ {
		begin := time.Unix(0, turn*int64(length))
		if wait := time.Until(begin); wait.Abs() > r.Interval { // the clock was set, or a whole round is missed: go on with the same slot
			turn -= int64(wait/r.Interval) * slots
			begin = time.Unix(0, turn*int64(length))
		}
		if !ctxtime.Sleep(ctx, max(time.Until(begin), time.Millisecond)) {
			return nil
		}
		r.readSlot(ctx, int(turn%slots), length)
	}
}

// readSlot spreads the readings of one slot over its length, and commits the unchanged ones together.
func (r *Rounds) readSlot(ctx context.Context, slot int, length time.Duration) {
	due, members := r.due(slot)
	var mu sync.Mutex
	group := r.Visits.Begin(ctx, visits.Limits{Most: readers})
	confirmed, begin := map[uint64]confirmation{}, time.Now()
	for i, n := range due {
		if !ctxtime.Sleep(ctx, time.Until(begin.Add(length*time.Duration(i)/time.Duration(len(due))))) {
			break
		}
		v := r.Place(n)
		v.Run = func(ctx context.Context, t *visits.Turn) {
			if c, unchanged := r.read(ctx, t, n.UUID); unchanged {
				mu.Lock()
				defer mu.Unlock()
				confirmed[idOf(n.UUID)] = c
			}
		}
		group.Go(v)
	}
	group.Wait()
	if len(confirmed) == 0 || ctx.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	if err := confirm(ctx, r.Watcher.store, slot, confirmed, members); err != nil {
		r.Logger.Warn("unchanged firmware readings cannot be recorded, so they will look older", "nodes", len(confirmed), "error", err)
	}
}

// due returns the nodes of a slot that this conductor reads, and the ids of all nodes of the slot.
func (r *Rounds) due(slot int) (due []*node.Node, members map[uint64]bool) {
	all := r.Watcher.Set()
	members = map[uint64]bool{}
	r.Watcher.store.Nodes(nil, func(n *node.Node) bool {
		if id := idOf(n.UUID); slotOf(id) == slot {
			if members[id] = true; r.Mine(n) && len(all.Of(n)) > 0 {
				due = append(due, n)
			}
		}
		return len(all) > 0
	})
	return due, members
}

// read has one machine read. The node's actor stores a reading that differs from its records.
func (r *Rounds) read(ctx context.Context, t *visits.Turn, uuid string) (c confirmation, unchanged bool) {
	n, ok := r.Watcher.store.Node(uuid)
	if !ok || !r.Mine(n) {
		return c, false
	}
	if health.OffLimits(n) || r.Silent(uuid) {
		return c, false
	}
	var b *baseline.Compiled
	m := node.RefreshHardware{Routine: true}
	if selecting := r.Watcher.Set().Of(n); len(selecting) == 1 {
		b = selecting[0]
		m.Settings = b.SettingNames()
	}
	c.at = time.Now()
	var reply any
	err := t.Read(visits.Source{Name: "firmware", Interval: r.Interval}, func() (err error) {
		reply, err = r.Fleet.Do(ctx, uuid, node.Meta{Rank: node.RankBulk}, m)
		return err
	})
	same, unchanged := reply.(node.HardwareUnchanged)
	switch {
	case errors.Is(err, visits.ErrBackingOff):
	case err != nil && ctx.Err() == nil:
		r.Failed.Add(1)
		r.Logger.Info("the firmware of a node cannot be read again", "node", uuid, "error", err)
	case unchanged:
		r.Unchanged.Add(1)
	case err == nil:
		r.Changed.Add(1)
	}
	if same.Settings && b != nil {
		c.settings = b.SettingsKey
	}
	return c, unchanged
}
