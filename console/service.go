// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"maps"
	"net"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/console/stream"
	"ferrite/internal/sched/ctxtime"
)

// Service holds the consoles of one conductor. Any goroutine may call its methods.
type Service struct {
	cfg      Config
	parsed   parsedSettings
	recorder *recorder
	pause    pauseDetector
	life     context.Context // ends with Run
	end      context.CancelFunc

	placement uint64 // the digest under which pushScreens ran last

	// These bound concurrent work. A merge waits for reads on other conductors, so they must not share slots.
	merges, reads, fetches, tails semaphore

	viewers, members       atomic.Int64 // connected to this conductor; attached to its hubs
	output, input, skipped atomic.Uint64
	losses                 atomic.Uint64

	mu      sync.Mutex // guards the maps; never held together with a hub's lock
	hubs    map[string]*hub
	screens map[string]screen // of consoles that other conductors own
	tickets map[ticket]*net.TCPListener
}

// New returns a Service. It records and reopens lines only while Run runs.
func New(cfg Config) (*Service, error) {
	parsed, err := cfg.parse()
	if err != nil {
		return nil, err
	}
	s := &Service{
		cfg: cfg, parsed: parsed, recorder: newRecorder(cfg, parsed.logMax),
		merges: make(semaphore, 2), reads: make(semaphore, 4), fetches: make(semaphore, 64), tails: make(semaphore, 4),
		hubs: map[string]*hub{}, screens: map[string]screen{}, tickets: map[ticket]*net.TCPListener{},
	}
	s.life, s.end = context.WithCancel(context.Background())
	return s, nil
}

// Run does the periodic work until ctx ends. Then it closes all lines and writes the rest of the recordings.
func (s *Service) Run(ctx context.Context) error {
	var loops sync.WaitGroup
	loops.Go(func() { s.recorder.run(s.life) })
	loops.Go(func() { every(ctx, time.Second, func() { s.pushScreens(ctx) }) })
	loops.Go(func() { every(ctx, time.Second, func() { s.pause.tick(time.Now()) }) })
	loops.Go(func() { every(ctx, time.Minute, s.pruneScreens) })
	every(ctx, time.Second, func() {
		now := time.Now()
		for _, h := range s.allHubs() {
			if h.tick(now) {
				s.cfg.Wake(h.uuid)
			}
		}
	})
	for _, h := range s.allHubs() {
		s.Release(h.uuid)
	}
	s.end()
	loops.Wait()
	return nil
}

func (s *Service) hub(uuid string) *hub {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hubs[uuid]
}

func (s *Service) allHubs() []*hub {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.AppendSeq(make([]*hub, 0, len(s.hubs)), maps.Values(s.hubs))
}

// recovered keeps a panic in one console from ending the process.
func (s *Service) recovered() {
	if p := recover(); p != nil {
		s.cfg.Logger.Error("panic in a console", "panic", p, "stack", string(debug.Stack()))
	}
}

// Stats are the figures of a Service.
type Stats struct {
	Lines                  map[stream.State]int
	Viewers                int64  // connected to this conductor
	Output, Input, Skipped uint64 // bytes; slow viewers missed the skipped ones
	Losses                 uint64 // of open lines
	LogBytes               int64  // on disk
	Unrecorded             uint64 // bytes that the disk did not take
}

// Stats reads the counters.
func (s *Service) Stats() Stats {
	lines := map[stream.State]int{stream.Opening: 0, stream.Open: 0, stream.Taken: 0, stream.Down: 0}
	for _, h := range s.allHubs() {
		lines[h.summary().State]++
	}
	return Stats{
		Lines: lines, Viewers: s.viewers.Load(), Output: s.output.Load(), Input: s.input.Load(), Skipped: s.skipped.Load(),
		Losses: s.losses.Load(), LogBytes: s.recorder.files.total.Load(), Unrecorded: s.recorder.unrecorded.Load(),
	}
}

type semaphore chan struct{}

// do runs fn when a slot is free, unless ctx ends first.
func (s semaphore) do(ctx context.Context, fn func()) error {
	select {
	case s <- struct{}{}:
		defer func() { <-s }()
		fn()
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func every(ctx context.Context, interval time.Duration, fn func()) {
	for ctxtime.Sleep(ctx, ctxtime.ToBeat(interval)) {
		fn()
	}
}
