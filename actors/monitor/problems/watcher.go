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

	"ferrite/actors/monitor/visits"
	"ferrite/bmc"
	"ferrite/internal/host/openfiles"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

const (
	// mostRoutine bounds the memory of routine visits. It keeps the default interval for a third of 50,000 machines at 27 s a visit.
	mostRoutine = 512
	mostUrgent  = 32
	// mostSharingRate leaves each IPMI visit enough of ipmi.rate to end within longestVisit.
	mostSharingRate = 32
	// filesPerVisit gives the routine visits at most an eighth of the process's files, since each may hold a connection.
	filesPerVisit = 8
	// A network's rate limit is shared by its visits. It may leave them nothing, and then they must not hold all places.
	routineInNetwork = 4 // so many IPMI machines with 200 sensors are read within longestVisit
	urgentInNetwork  = 16
	commitTimeout    = 10 * time.Second
)

// Watcher keeps the health of this conductor's nodes current. It follows what the power sync sees, reads each event log once in an
// interval, and reads a machine's parts only for a reason.
type Watcher struct {
	Board    *Board
	Interval time.Duration
	Pulses   func([]health.Pulse) []health.Pulse // appends those of the nodes that this conductor owns, best in a stable order
	Examiner func(*node.Node) bmc.Examiner       // nil = its driver has none
	Visits   *visits.Scheduler
	Place    func(*node.Node) visits.Visit // says where a node's BMC is
	Logger   *slog.Logger

	Intruders     func() map[string][]*node.Node // by UUID, the other nodes that have reached a node's machine; it may be nil
	MissingPort   func(*node.Node) bool          // whether a node shares its outlet with another, and one has no port; it may be nil
	ListsConsoles func() bool                    // whether a console that stays down is a problem; nil = it is not

	LogReads, PartReads, Failures atomic.Uint64 // since the start

	mu       sync.Mutex // guards machines, and all fields of the machines
	machines map[string]*machine

	// These belong to the loop.
	pace            pace
	urgent, routine []visits.Visit // that the present tick has found due
	pulses          []health.Pulse
	rests           []rest // by position in pulses
	intruders       map[string][]*node.Node
	began           time.Time
	read            node.Rev // the changes of health records up to it are known
	applied         node.Rev // at the last tick
	stuck           bool     // a failure to commit has been logged
}

// Run works until ctx ends.
func (w *Watcher) Run(ctx context.Context) error {
	w.pace = paceOf(w.Interval)
	urgent := w.Visits.Begin(ctx, visits.Limits{Most: mostUrgent, InNetwork: urgentInNetwork, Urgent: true, LateAfter: w.Interval})
	defer urgent.Wait()
	most := min(mostRoutine, openfiles.Limit()/filesPerVisit)
	routine := w.Visits.Begin(ctx, visits.Limits{Most: most, InNetwork: routineInNetwork, SharingRate: mostSharingRate, LateAfter: w.Interval})
	defer routine.Wait()
	tidied := time.Now()
	for ctxtime.Sleep(ctx, ctxtime.ToBeat(w.pace.tick)) {
		pending := w.plan(time.Now())
		urgent.Go(w.urgent...)
		routine.Go(w.routine...)
		w.flush(ctx, pending)
		if _, _, leads := w.Board.store.Role(); leads && time.Since(tidied) >= w.Interval {
			tidied = time.Now()
			limit, cancel := context.WithTimeout(ctx, commitTimeout)
			_ = w.Board.dropOrphans(limit) // they do no harm until the next try
			cancel()
		}
	}
	return nil
}

// plan lists the visits that are due, and returns the nodes that have something to record.
func (w *Watcher) plan(now time.Time) (pending []*node.Node) {
	w.pulses = w.Pulses(w.pulses[:0])
	w.urgent, w.routine = nil, make([]visits.Visit, 0, len(w.routine))
	listsConsoles := w.ListsConsoles != nil && w.ListsConsoles()
	firsts := w.pace.firstsPerTick
	busy := w.logIsBusy()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.machines == nil {
		w.machines, w.began = map[string]*machine{}, now
	}
	w.noteChangedRecords()
	w.noteIntruders()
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
		v, why := m.visitDue(p, now)
		if why == first {
			firsts--
		}
		waits := why == first && firsts < 0 || busy && m.canWait(v, why, now, w.pace)
		if why != notDue && !waits {
			w.enqueue(v, why, now)
		}
		m.noteExpiry(p, now)
		if listsConsoles {
			m.noteConsole(now, w.pace)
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
		m.rev, m.where = p.Rev, w.Place(n)
		m.readNode(n, m.where.Controller, w.Examiner(n) != nil, now)
		m.concerns = concernsOf(n, w.intruders[n.UUID], w.MissingPort != nil && w.MissingPort(n))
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

// busyRate is the number of log entries a second which shows that somebody waits for a command for many nodes.
const busyRate = 200

// logIsBusy is asked once in each tick.
func (w *Watcher) logIsBusy() bool {
	before := w.applied
	w.applied = w.Board.store.Applied()
	return before != 0 && float64(w.applied-before) > busyRate*max(w.pace.tick.Seconds(), 1)
}

// enqueue lists a visit for the scheduler. A machine has at most one, which bounds what waits there.
func (w *Watcher) enqueue(v visit, why reason, now time.Time) {
	v.machine.begin(v, now, w.pace)
	next := v.machine.where
	if !v.asks { // it reads only the store
		next.Controller, next.Network = "", ""
	}
	next.Run = func(ctx context.Context, t *visits.Turn) {
		l := w.look(ctx, t, &v)
		w.mu.Lock()
		defer w.mu.Unlock()
		v.machine.end(v, l, time.Now(), w.pace)
	}
	if why == urgent {
		w.urgent = append(w.urgent, next)
	} else {
		w.routine = append(w.routine, next)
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
