// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stall

import (
	"fmt"
	"time"
)

// Hang describes a disk that hangs.
type Hang struct {
	What  string    // the call that has not returned
	Since time.Time // when it began, at the latest
	// WholeDisk is true if the probe hangs as well. Otherwise the cause may be one file, or the program.
	WholeDisk bool
}

// String describes the hang without naming a file.
func (h *Hang) String() string {
	return fmt.Sprintf("%s has not returned for %s", h.What, time.Since(h.Since).Round(time.Second))
}

// Watch decides whether a disk hangs.
type Watch struct {
	Timeout time.Duration
	Kinds   []Kind
	// Probe syncs one small write, and reports whether the disk is full. Only one call runs at a time.
	Probe func() (full bool)
	// Changed receives a hang when it begins or its extent changes, and nil when it has ended.
	Changed func(*Hang)
	// Stood receives the time for which the whole process stood still, if that was longer than Timeout.
	Stood func(took time.Duration)
}

const (
	looksPerTimeout  = 12
	probesPerTimeout = 2 // while no call is late
	probeName        = "a test write"
)

// Run watches until sleep returns false, which otherwise waits for at most that time. Run does not wait for a probe that hangs.
func (w Watch) Run(sleep func(time.Duration) bool) {
	r := newRun(w)
	for last := time.Now(); sleep(w.tick()); {
		now := time.Now()
		r.look(now.Sub(last))
		last = now
	}
}

// tick is the time between two looks.
func (w Watch) tick() time.Duration { return w.Timeout / looksPerTimeout }

// run is the state of a running Watch.
type run struct {
	Watch
	kinds []*timed
	probe prober
	hang  *Hang // nil = none
}

func newRun(w Watch) *run {
	r := &run{Watch: w, probe: prober{do: w.Probe}}
	for _, k := range w.Kinds {
		r.kinds = append(r.kinds, &timed{Kind: k})
	}
	return r
}

// look accounts for the time since the last look, reports what has changed, and starts the next probe when it is due.
func (r *run) look(gap time.Duration) {
	if gap > r.Timeout {
		r.Stood(gap)
	}
	step := min(gap, 2*r.tick())
	r.probe.advance(step)
	var oldest, overdue *timed
	for _, k := range r.kinds {
		k.advance(step, r.Timeout, &r.probe)
		if k.age > 0 && (oldest == nil || k.age > oldest.age) {
			oldest = k
		}
		if overdue == nil && k.overdue {
			overdue = k
		}
	}
	r.report(r.judge(oldest, overdue))
	if oldest != nil || r.hang != nil || r.probe.rested >= r.Timeout/probesPerTimeout {
		r.probe.start()
	}
}

// judge returns the present hang, given the kinds with the oldest call and with an overdue one; nil = none.
func (r *run) judge(oldest, overdue *timed) *Hang {
	ago := func(age time.Duration) time.Time { return time.Now().Add(-age) }
	probeHangs := r.probe.age >= r.Timeout
	switch {
	case probeHangs && oldest != nil:
		return &Hang{What: oldest.Name, Since: ago(max(oldest.age, r.probe.age)), WholeDisk: true}
	case probeHangs:
		return &Hang{What: probeName, Since: ago(r.probe.age), WholeDisk: true}
	case overdue != nil:
		return &Hang{What: overdue.Name, Since: ago(overdue.age)}
	case r.probe.last.took >= r.Timeout: // a late answer ends no hang
		return r.hang
	}
	return nil
}

// report passes on a hang that differs from the known one.
func (r *run) report(h *Hang) {
	switch {
	case h == nil && r.hang == nil:
		return
	case h == nil || r.hang == nil:
	case h.WholeDisk == r.hang.WholeDisk:
		return
	default:
		h.Since = r.hang.Since
	}
	r.hang = h
	r.Changed(h)
}

// prober runs one probe at a time, and times it.
type prober struct {
	do     func() (full bool)
	answer chan probed   // of the running probe; nil = none runs
	age    time.Duration // of the running probe
	rested time.Duration // since the last one was started
	last   probed
}

type probed struct {
	took time.Duration
	full bool
}

// start starts a probe, unless one runs.
func (p *prober) start() {
	if p.answer != nil {
		return
	}
	answer := make(chan probed, 1)
	p.answer, p.rested = answer, 0
	go func() {
		began := time.Now()
		full := p.do()
		answer <- probed{time.Since(began), full}
	}()
}

// advance accounts for the time since the last look.
func (p *prober) advance(step time.Duration) {
	p.rested += step
	if p.answer == nil {
		return
	}
	p.age += step
	select {
	case p.last = <-p.answer:
		p.last.took = min(p.last.took, p.age) // without a pause of the process
		p.answer, p.age = nil, 0
	default:
	}
}

// latency is how long one sync takes, as far as is known.
func (p *prober) latency() time.Duration { return max(p.age, p.last.took) }
