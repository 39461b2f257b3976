// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"context"
	"errors"
	"runtime/debug"
	"time"

	"ferrite/actors/monitor/visits"
	"ferrite/bmc"
	"ferrite/internal/sched/queuetime"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// longestVisit bounds the readings of one machine. An IPMI BMC with a long log needs thousands of commands, which all yield.
const longestVisit = 10 * time.Minute

// visit is what is to be read of one machine.
type visit struct {
	machine   *machine // a worker may only read its uuid without the lock
	rev       node.Rev // of the node when the visit was planned
	bmc       string   // its address then
	asks      bool     // the BMC's log is read
	parts     bool     // with asks: its parts too, whatever the log says
	inventory bool
	signs     health.Signs
	events    uint32
	position  health.Position

	logGaps, partGaps []health.Gap // of the last readings, which stand while these back off; the visit updates them
}

// look makes a visit. It returns a zero look if the node is gone, busy or at another address.
func (w *Watcher) look(ctx context.Context, t *visits.Turn, v *visit) (l health.Look) {
	defer func() {
		if p := recover(); p != nil { // the answers of one BMC must not end the conductor
			w.Logger.Error("a health check has panicked", "node", v.machine.uuid, "panic", p, "stack", string(debug.Stack()))
			l = health.Look{}
		}
	}()
	n, ok := w.Board.store.Node(v.machine.uuid)
	if !ok {
		return l
	}
	if v.asks && health.OffLimits(n) {
		return l
	}
	if n.Rev != v.rev && w.Place(n).Controller != v.bmc {
		return l
	}
	l.BMC = v.bmc
	if v.inventory {
		l.Stock = inventoryOf(w.Board.store, n)
	}
	if e := w.Examiner(n); v.asks && e != nil {
		limit, cancel := queuetime.New(longestVisit).WithTimeout(ctx, longestVisit, context.DeadlineExceeded) // a wait for memory does not count
		defer cancel()
		l.Signs = v.signs
		reading{w, t, e, n}.ask(limit, v, &l)
	}
	if ctx.Err() == nil {
		l.At = time.Now()
	}
	return l
}

// reading is a visit at a BMC.
type reading struct {
	*Watcher
	turn     *visits.Turn
	examiner bmc.Examiner
	node     *node.Node
}

// ask reads the log before the parts, so that no event falls between the two. Without a log, only the parts can show a change.
func (r reading) ask(ctx context.Context, v *visit, l *health.Look) {
	err := r.turn.Read(visits.Source{Name: "event log", Interval: r.Interval}, func() error { return r.readLog(ctx, v, l) })
	l.LogGaps = &v.logGaps
	backsOff := errors.Is(err, visits.ErrBackingOff)
	if l.News == nil && !backsOff { // the BMC may be restarting, so the parts wait for the next visit
		return
	}
	logSuffices := l.News != nil && !l.News.Absent && !l.News.Alarming()
	if logSuffices && !v.parts {
		return
	}
	err = r.turn.Read(visits.Source{Name: "parts", Interval: r.Interval}, func() error { return r.readParts(ctx, v, l) })
	if errors.Is(err, visits.ErrBackingOff) {
		l.Findings = &health.Findings{Partial: true, Gaps: v.partGaps}
	}
}

// readLog fails if any of the machine's logs cannot be read. The look still gets what the others have.
func (r reading) readLog(ctx context.Context, v *visit, l *health.Look) error {
	r.LogReads.Add(1)
	news, err := r.examiner.News(ctx, r.node, v.position)
	if err != nil {
		v.logGaps = []health.Gap{gapOf("event log", err)}
		return r.failed(ctx, "event log", err)
	}
	l.News, v.logGaps = &news, news.Gaps
	if len(news.Gaps) > 0 {
		return r.failed(ctx, news.Gaps[0].What, errors.New(news.Gaps[0].Reason))
	}
	return nil
}

func (r reading) readParts(ctx context.Context, v *visit, l *health.Look) error {
	r.PartReads.Add(1)
	found, err := r.examiner.Examine(ctx, r.node)
	if err != nil {
		found = health.Findings{Partial: true, Gaps: []health.Gap{gapOf("sensors", err)}}
		err = r.failed(ctx, "parts", err)
	}
	l.Findings, v.partGaps = &found, found.Gaps
	return err
}

// failed counts and logs an error, and returns it.
func (r reading) failed(ctx context.Context, what string, err error) error {
	if ctx.Err() != context.Canceled {
		r.Failures.Add(1)
		r.Logger.Info("a health check could not read a machine", "node", r.node.UUID, "reading", what, "error", err)
	}
	return err
}

// gapOf leaves out the node and the command that a driver's error begins with, because a reason is short.
func gapOf(what string, err error) health.Gap {
	if failure, ok := errors.AsType[*bmc.Error](err); ok && failure.Err != nil {
		err = failure.Err
	}
	return health.Gap{What: what, Reason: err.Error()}
}
