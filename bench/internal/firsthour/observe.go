// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"ferrite/client"
	"ferrite/internal/sched/ctxtime"
)

// spareNode takes the single requests. A node of the fleet would be locked by its own operation.
const spareNode = "spare"

// probe reads and changes a node every second, until stop is called.
func probe(ctx context.Context, api *client.Client) (stop func() (slowest time.Duration, failed int)) {
	var slowest time.Duration
	var failed int
	note := func(began time.Time, err error) {
		slowest = max(slowest, time.Since(began))
		if err != nil {
			failed++
		}
	}

	running, end := context.WithCancel(ctx)
	var work sync.WaitGroup
	work.Go(func() {
		for i := 0; i == 0 || ctxtime.Sleep(running, time.Second); i++ {
			began := time.Now()
			_, err := api.GetNode(ctx, spareNode)
			note(began, err)

			began = time.Now()
			_, err = api.Patch(ctx, spareNode, client.Op{Op: "add", Path: "/extra/probe", Value: i})
			note(began, err)
		}
	})
	return func() (time.Duration, int) {
		end()
		work.Wait()
		return slowest, failed
	}
}

// starts finds the most starts of machines within any second in one /24.
type starts struct {
	mu      sync.Mutex                   // guards below
	recent  map[netip.Prefix][]time.Time // those of the last second
	highest int
}

func (s *starts) add(bmc netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recent == nil {
		s.recent = map[netip.Prefix][]time.Time{}
	}
	subnet := netip.PrefixFrom(bmc, 24).Masked()
	times := slices.DeleteFunc(s.recent[subnet], func(t time.Time) bool { return time.Since(t) >= time.Second })
	s.recent[subnet] = append(times, time.Now())
	s.highest = max(s.highest, len(s.recent[subnet]))
}

func (s *starts) reset() { s.mu.Lock(); defer s.mu.Unlock(); s.recent, s.highest = nil, 0 }

func (s *starts) most() int { s.mu.Lock(); defer s.mu.Unlock(); return s.highest }
