// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"errors"
	"runtime"
	"runtime/debug"
	"time"

	"ferrite/cluster/conductor"
	"ferrite/internal/host/gcburst"
)

// pacedFigures names the values of span.figures.
var pacedFigures = []string{figRate, figCPU, "cpu_percent", figCollection, "reads_failed", "event_logs_per_s", "commits_per_s"}

const figCollection = "gc_us_per_node"

// isPaced reports whether a row is that of a paced sweep, of any release.
func (x *Row) isPaced() bool {
	_, ok := x.figure(figCollection)
	return ok
}

// span is the time in which a conductor's worker measures its paced sweep.
type span struct {
	collection float64 // us of CPU for one
	began      tally
}

// tally is what a conductor has done so far.
type tally struct {
	conductor.SweepFigures
	at          time.Time
	cpu         time.Duration
	collections uint32
	heap        float64 // bytes
	heapTarget  float64 // at which the next collection is due
}

func (w *conductorWorker) tally() tally {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return tally{w.c.SweepFigures(), time.Now(), cpuTime(), m.NumGC, float64(m.HeapAlloc), float64(m.NextGC)}
}

// collect measures a garbage collection, so that the span does not begin with one that is due. The garbage of the start goes first.
func (s *span) collect() error {
	debug.FreeOSMemory()
	one, err := measure(1, func() error { runtime.GC(); return nil })
	s.collection = one.CPU
	return err
}

// figures returns the values of pacedFigures. Collections are rarer than a span is long, so one without any is charged its share: by its
// time or by its garbage, whichever brings the next collection about first.
func (s *span) figures(end tally) (reply, error) {
	began := s.began
	took, readings := end.at.Sub(began.at).Seconds(), float64(end.Polls-began.Polls)
	if readings == 0 {
		return reply{}, errors.New("no BMC was read: raise --paced-for")
	}
	var gc float64
	if end.collections == began.collections {
		gc = s.collection * max(took/gcburst.LongestRest.Seconds(), (end.heap-began.heap)/(began.heapTarget-began.heap))
	}
	used := float64((end.cpu - began.cpu).Microseconds()) + gc
	return reply{Values: []float64{
		readings / took, used / readings, used / took / 1e4, gc / readings, float64(end.Failures - began.Failures),
		float64(end.LogReads-began.LogReads) / took, float64(end.Transactions-began.Transactions) / took,
	}}, nil
}
