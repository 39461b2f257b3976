// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logqueue

import (
	"bytes"
	"io"
	"log/slog"
	"sync"
	"time"
)

const (
	// patience is less than the time after which the followers of a silent leader begin an election.
	patience = 250 * time.Millisecond
	// mostBytes bounds the lines that wait. Only audit lines may use its second half.
	mostBytes = 16 << 20
	// lineCost is about what a line takes besides its text.
	lineCost = 200
)

// Dropped counts lines that were not written.
type Dropped struct{ Audit, Other uint64 }

// Stats describe the output.
type Stats struct {
	Dropped Dropped
	Delay   time.Duration // how long the oldest line has waited; 0 = none waits
}

// Queue writes lines in the order of their arrival.
type Queue struct {
	out    io.Writer
	format func(io.Writer) slog.Handler

	mu       sync.Mutex // guards the fields below
	lines    []*line    // the first is being written
	bytes    int
	dropped  Dropped
	reported Dropped // what the output has been told of dropped
}

type line struct {
	text   []byte
	audit  bool
	queued time.Time
	done   chan struct{} // closed when it is written or dropped
}

func (l *line) size() int { return len(l.text) + lineCost }

// New returns a queue for an output. The handlers that format makes must write each record in one call.
func New(out io.Writer, format func(io.Writer) slog.Handler) *Queue {
	return &Queue{out: out, format: format}
}

// Stats reads the counters. A nil Queue returns zeros.
func (q *Queue) Stats() Stats {
	if q == nil {
		return Stats{}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	s := Stats{Dropped: q.dropped}
	if len(q.lines) > 0 {
		s.Delay = time.Since(q.lines[0].queued)
	}
	return s
}

// Flush waits for the lines that are queued now. It returns false if one of them takes longer than limit.
func (q *Queue) Flush(limit time.Duration) bool {
	q.mu.Lock()
	waiting := append([]*line(nil), q.lines...)
	q.mu.Unlock()
	for _, l := range waiting {
		if !l.await(limit) {
			return false
		}
	}
	return true
}

func (l *line) await(limit time.Duration) bool {
	select {
	case <-l.done:
		return true
	case <-time.After(limit):
		return false
	}
}

// write queues a line, and waits for it unless the output is behind.
func (q *Queue) write(text []byte, audit bool) {
	l := &line{text: bytes.Clone(text), audit: audit, queued: time.Now(), done: make(chan struct{})}
	if wait := q.push(l); wait > 0 {
		l.await(wait)
	}
}

// push queues or drops a line, and returns how long its caller may wait.
func (q *Queue) push(l *line) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	room := mostBytes / 2
	if l.audit {
		room = mostBytes
	}
	if q.bytes+l.size() > room {
		q.drop(l)
		return 0
	}
	q.lines = append(q.lines, l)
	q.bytes += l.size()
	if len(q.lines) == 1 {
		go q.drain(l)
	}
	return patience - time.Since(q.lines[0].queued)
}

// drop counts a line. The caller holds mu.
func (q *Queue) drop(l *line) {
	if l.audit {
		q.dropped.Audit++
	} else {
		q.dropped.Other++
	}
}

// drain writes lines from the first on, until none waits.
func (q *Queue) drain(l *line) {
	for l != nil {
		_, err := q.out.Write(l.text)
		if err == nil {
			q.reportDropped()
		}
		l = q.pop(err)
	}
}

// pop ends the first line with the result of its write, and returns the next; nil = there is none.
func (q *Queue) pop(err error) *line {
	q.mu.Lock()
	defer q.mu.Unlock()
	l := q.lines[0]
	if err != nil {
		q.drop(l)
	}
	close(l.done)
	q.bytes -= l.size()
	q.lines[0] = nil
	q.lines = q.lines[1:]
	if len(q.lines) == 0 {
		return nil
	}
	return q.lines[0]
}

// reportDropped marks a gap in the output, once the last waiting line is written. The warning bypasses the queue, which it would wait for.
func (q *Queue) reportDropped() {
	q.mu.Lock()
	before := q.reported
	if len(q.lines) == 1 {
		q.reported = q.dropped
	}
	now := q.reported
	q.mu.Unlock()
	if now != before {
		slog.New(q.format(q.out)).Error("lines of this log were dropped, because its output was blocked or closed",
			"audit_lines", now.Audit-before.Audit, "other_lines", now.Other-before.Other)
	}
}
