// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"ferrite/internal/sim"
)

const (
	lineSize = 80
	linePace = 100 * time.Millisecond
)

var (
	screenful = strings.Repeat(strings.Repeat(".", lineSize-2)+"\r\n", 24)
	lineEpoch = time.Now()
)

// stampedLine is what a machine prints: a number and the time since lineEpoch.
func stampedLine(number int, at time.Duration) string {
	return fmt.Sprintf("@%019d line %-52d\r\n", at, number)
}

// audience is machines that print and the screens that one contender shows them on.
type audience struct {
	row      *Row
	machines []*sim.BMC
	screens  int
	cpu      func() (time.Duration, error) // of the contender so far
	printed  int                           // lines on each machine

	mu        sync.Mutex // guards below
	latencies []float64  // ms
	wrong     error
}

// screen checks each line that a viewer gets.
type screen struct {
	audience *audience
	next     int
	pending  []byte
}

func (a *audience) newScreen() *screen {
	a.screens++
	return &screen{audience: a}
}

// Write takes output. It skips what comes before the first stamped line.
func (s *screen) Write(b []byte) (int, error) {
	now, a := time.Since(lineEpoch), s.audience
	if s.pending = append(s.pending, b...); s.next == 0 {
		s.pending = bytes.TrimLeftFunc(s.pending, func(r rune) bool { return r != '@' })
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for ; len(s.pending) >= lineSize; s.pending = s.pending[lineSize:] {
		line := string(s.pending[:lineSize])
		at, _ := strconv.ParseInt(line[1:20], 10, 64)
		if line != stampedLine(s.next, time.Duration(at)) && a.wrong == nil {
			a.wrong = fmt.Errorf("a viewer got %q instead of line %d", line, s.next)
		}
		a.latencies = append(a.latencies, (now-time.Duration(at)).Seconds()*1e3)
		s.next++
	}
	return len(b), nil
}

// measure lets the machines print for a while, evenly spread, and waits until every screen has every line.
func (a *audience) measure(ctx context.Context, d time.Duration) error {
	before, err := a.cpu()
	if err != nil {
		return err
	}
	lines, due := max(1, int(d/linePace)), time.Now()
	for range lines {
		for _, m := range a.machines {
			due = due.Add(linePace / time.Duration(len(a.machines)))
			if err := pause(ctx, time.Until(due)); err != nil {
				return err
			}
			m.Print(stampedLine(a.printed, time.Since(lineEpoch)))
		}
		a.printed++
	}
	latencies, err := a.collect(ctx, lines*a.screens)
	if err != nil {
		return err
	}
	after, err := a.cpu()
	if err != nil {
		return err
	}
	a.row.add(figLineCPU, float64((after-before).Microseconds())/float64(len(latencies)))
	a.row.add("latency_p50_ms", percentile(latencies, 50))
	a.row.add(figLineP99, percentile(latencies, 99))
	return nil
}

// collect waits for a number of lines and returns their latencies in ascending order.
func (a *audience) collect(ctx context.Context, want int) (got []float64, wrong error) {
	if await(ctx, 30*time.Second, func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		got, wrong, a.latencies = append(got, a.latencies...), a.wrong, nil
		return len(got) >= want || wrong != nil
	}) != nil {
		return nil, fmt.Errorf("the viewers got %d of %d lines", len(got), want)
	}
	slices.Sort(got)
	return got, wrong
}
