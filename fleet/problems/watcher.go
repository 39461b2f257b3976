// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/internal/ctxtime"
	"ferrite/inventory/health"
	"ferrite/node"
)

const (
	workers     = 32   // for each of the two queues
	queueLength = 2048 // the other machines wait for the next tick
	// networkShare bounds the visits to one network. Its rate limit may leave them nothing, and then they must not hold all workers.
	networkShare  = 8
	commitTimeout = 10 * time.Second
)

// Watcher keeps the health of this conductor's nodes current. It follows what the power sync sees, reads each event log once in an
// interval, and reads a machine's parts only for a reason.
type Watcher struct {
	Board    *Board
	Interval time.Duration
	Pulses   func([]health.Pulse) []health.Pulse // appends those of the nodes that this conductor owns, best in a stable order
	Examiner func(*node.Node) bmc.Examiner       // nil = its driver has none
	Endpoint func(*node.Node) string             // the address of a node's BMC
	Network  func(*node.Node) string             // names the network of that BMC; "" = unknown
	Logger   *slog.Logger

	LogReads, PartReads, Failures atomic.Uint64 // since the start

	mu       sync.Mutex // guards these two, and all fields of the machines
	machines map[string]*machine
	visits   map[string]int // that are queued or running, by network

	// These belong to the loop.
	pace            pace
	urgent, routine chan visit
	pulses          []health.Pulse
	rests           []rest // by position in pulses
	began           time.Time
	read            node.Rev // the changes of health records up to it are known
	stuck           bool     // a failure to commit has been logged
}

// Run works until ctx ends.
func (w *Watcher) Run(ctx context.Context) error {
	w.pace, w.urgent, w.routine = paceOf(w.Interval), make(chan visit, queueLength), make(chan visit, queueLength)
	var running sync.WaitGroup
	defer running.Wait()
	for range workers {
		running.Go(func() { w.work(ctx, w.urgent) })
		running.Go(func() { w.work(ctx, w.routine) })
	}
	tidied := time.Now()
	for ctxtime.Sleep(ctx, ctxtime.ToBeat(w.pace.tick)) {
		w.flush(ctx, w.plan(time.Now()))
		if _, _, leads := w.Board.store.Role(); leads && time.Since(tidied) >= w.Interval {
			tidied = time.Now()
			limit, cancel := context.WithTimeout(ctx, commitTimeout)
			_ = w.Board.dropOrphans(limit) // they do no harm until the next try
			cancel()
		}
	}
	return nil
}

// plan queues the visits that are due, and returns the nodes that have something to record.
func (w *Watcher) plan(now time.Time) (pending []*node.Node) {
	w.pulses = w.Pulses(w.pulses[:0])
	firsts := w.pace.firstsPerTick
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.machines == nil {
		w.machines, w.visits, w.began = map[string]*machine{}, map[string]int{}, now
	}
	w.noteChangedRecords()
	w.rests = append(w.rests[:min(len(w.rests), len(w.pulses))], make([]rest, max(0, len(w.pulses)-len(w.rests)))...)
	elapsed := now.Sub(w.began)
	for i, p := range w.pulses {
		r := &w.rests[i]
		if elapsed < r.until && r.pulse == p {
			continue
		}
		m := w.refresh(p, now)
		if *r = (rest{pulse: p, machine: m}); m == nil {
			continue
		}
		m.place = i
		m.noteMachine(now)
		m.noteContact(p, now, w.pace)
		v, why := m.visitDue(p, now, w.pace)
		due := why != notDue && (why != first || firsts > 0)
		if due && w.enqueue(v, why, now) && why == first {
			firsts--
		}
		if m.noteSigns(p, now, w.pace); why == notDue {
			r.until = m.restsUntil(v.asks, now, w.pace).Sub(w.began)
		}
		if len(m.looks) == 0 {
			continue
		}
		if n, ok := w.Board.store.Node(p.UUID); ok {
			pending, m.flushing = append(pending, n), len(m.looks)
		}
	}
	if len(w.machines) > len(w.pulses) {
		maps.DeleteFunc(w.machines, func(_ string, m *machine) bool { return !w.isListed(m) })
	}
	return pending
}

// refresh returns a node's machine with the present facts of its two records; nil = the node is gone.
func (w *Watcher) refresh(p health.Pulse, now time.Time) *machine {
	m := w.machines[p.UUID]
	if m == nil || m.rev != p.Rev {
		n, ok := w.Board.store.Node(p.UUID)
		if !ok {
			delete(w.machines, p.UUID)
			return nil
		}
		if m == nil || m.created != n.Created {
			m = newMachine(n, p, now, w.pace)
			w.machines[p.UUID] = m
		}
		m.rev, m.network = p.Rev, w.Network(n)
		m.readNode(n, w.Endpoint(n), w.Examiner(n) != nil, now)
	}
	if !m.recordIsRead {
		m.recordIsRead = true
		if stored, _ := w.Board.store.Get(keyOf(p.UUID)); stored.Rev != m.recordRev && stored.Rev >= m.created {
			record, _ := health.Decode(bytesOf(stored))
			m.recordRev = stored.Rev
			m.readRecord(record)
		}
	}
	return m
}

// enqueue reports whether there is room for a visit. The urgent ones of a network have room of their own.
func (w *Watcher) enqueue(v visit, why reason, now time.Time) bool {
	queue, room := w.routine, networkShare
	if why == urgent {
		queue, room = w.urgent, 2*networkShare
	}
	if v.network = v.machine.network; v.network != "" && w.visits[v.network] >= room {
		return false
	}
	select {
	case queue <- v:
		w.visits[v.network]++
		v.machine.begin(v, now, w.pace)
		return true
	default:
		return false
	}
}

// flush commits what the looks at some nodes change.
func (w *Watcher) flush(ctx context.Context, nodes []*node.Node) {
	if len(nodes) == 0 {
		return
	}
	limit, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	done, err := w.Board.update(limit, nodes, func(n *node.Node, r health.Record) (_ health.Record, changed bool) {
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.machines[n.UUID].apply(r, w.pace)
	})
	if err != nil && !w.stuck && ctx.Err() == nil {
		w.Logger.Warn("the health of some nodes cannot be recorded yet; trying again", "nodes", len(nodes)-done, "error", err)
	}
	w.stuck = err != nil
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range nodes[:done] {
		w.machines[n.UUID].flushed()
	}
}

// Seen returns when the problems of some nodes were last seen, by UUID and by the problem's ID. It knows only this conductor's nodes.
func (w *Watcher) Seen(uuids []string) map[string]map[string]time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[string]map[string]time.Time{}
	for _, uuid := range uuids {
		if m := w.machines[uuid]; m != nil && len(m.seen) > 0 {
			all[uuid] = make(map[string]time.Time, len(m.seen))
			for id, sighting := range m.seen {
				all[uuid][id] = sighting.Last
			}
		}
	}
	return all
}
