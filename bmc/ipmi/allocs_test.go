// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"runtime"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// tally is a sink that counts answers and signals the last expected one.
type tally struct {
	left, failed int // only the shard's goroutine writes, between two sends on done
	shown        node.Identity
	done         chan struct{}
}

func (c *tally) IdentityPolled(shown node.Identity) { c.shown = shown }

func (c *tally) PowerPolled(_ node.PowerState, err error) {
	if err != nil {
		c.failed++
	}
	if c.left--; c.left == 0 {
		c.done <- struct{}{}
	}
}

// A reading in a kept session allocates nothing, on either socket; the simulator in the same process does not either.
func TestReadingsAllocateNothing(t *testing.T) {
	const bmcs, rounds = 200, 10
	for name, portable := range map[string]bool{"batches": false, "portable": true} {
		t.Run(name, func(t *testing.T) {
			cfg := quick()
			cfg.Shards, cfg.Portable = 1, portable
			f, e := fleet(t, func(c *sim.Config) { c.BMCs = bmcs }), started(t, cfg)
			hs := handles(t, e, f)
			c := &tally{done: make(chan struct{})}
			round := func() {
				c.left = bmcs
				for _, h := range hs {
					h.Poll(c)
				}
				<-c.done
			}
			for range 5 {
				round()
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			for range rounds {
				round()
			}
			runtime.ReadMemStats(&after)
			if c.failed > 0 {
				t.Errorf("%d readings failed", c.failed)
			}
			if c.shown.IsEmpty() {
				t.Error("the readings show no identity")
			}
			if n := float64(after.Mallocs-before.Mallocs) / (bmcs * rounds); n > 0.25 {
				t.Errorf("a reading takes %.2f allocations: wanted none", n)
			}
		})
	}
}

// A reading with a login of its own allocates the session and its cipher, and nothing else. The simulator allocates for a
// login, so it runs in another process.
func TestALoginAllocatesOnlyItsSession(t *testing.T) {
	if slow.UnderDetector {
		t.Skip("under the race detector, marshaling a hash allocates and sync.Pool drops objects")
	}
	const bmcs, rounds = 50, 20
	cfg := Defaults()
	cfg.Shards, cfg.Handshakes, cfg.Rate, cfg.SubnetRate, cfg.SessionIdle = 1, 0, 0, 0, time.Nanosecond
	e := started(t, cfg)
	hs := apart(t, e, bmcs)
	c := &tally{done: make(chan struct{})}
	round := func() {
		c.left = bmcs
		for _, h := range hs {
			h.Poll(c)
		}
		<-c.done
	}
	round()
	first := e.Stats().Handshakes
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range rounds {
		round()
	}
	runtime.ReadMemStats(&after)
	logins := e.Stats().Handshakes - first
	if c.failed > 0 || logins < bmcs*rounds/2 {
		t.Fatalf("%d readings made %d logins, and %d failed", bmcs*rounds, logins, c.failed)
	}
	if n := float64(after.Mallocs-before.Mallocs) / float64(logins); n > 2.5 {
		t.Errorf("a reading with a login takes %.2f allocations: wanted 2", n)
	}
}

var _ bmc.Sink = (*tally)(nil)
