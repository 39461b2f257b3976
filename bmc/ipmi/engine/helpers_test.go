// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"
	"unique"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
)

// quick is a configuration whose waits fit a test.
func quick() Config {
	c := Defaults()
	c.Logger = slog.New(slog.NewTextHandler(io.Discard, nil))
	c.Timeouts = []time.Duration{100 * time.Millisecond, 200 * time.Millisecond, 400 * time.Millisecond}
	c.MinCommandInterval, c.BusyDelay = 0, 10*time.Millisecond
	c.Rate, c.SubnetRate = 0, 0
	return c
}

// patient is a configuration for many BMCs at once that all answer, in time even on a busy machine.
func patient() Config {
	c := quick()
	c.Timeouts = []time.Duration{time.Second, 2 * time.Second, 4 * time.Second}
	return c
}

func started(t testing.TB, cfg Config) *Engine {
	t.Helper()
	e, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Close(context.Background()); err != nil {
			t.Error(err)
		}
		if n := e.Stats().Panics; n > 0 {
			t.Errorf("the engine panicked %d times", n)
		}
	})
	return e
}

// fleet is simtest's.
var fleet = simtest.Fleet

// at is the place of a simulated BMC.
func at(a netip.AddrPort) Place {
	return Place{Host: a.Addr().String(), Port: a.Port(), Addr: a, Login: unique.Make(rmcp.Login{User: "admin", Password: "password", Priv: rmcp.PrivAdmin})}
}

func prepare(t testing.TB, e *Engine, p Place) bmc.Handle {
	t.Helper()
	h, err := e.Handle(p)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func handles(t testing.TB, e *Engine, f *sim.Fleet) []bmc.Handle {
	t.Helper()
	out := make([]bmc.Handle, f.Len())
	for i := range out {
		out[i] = prepare(t, e, at(f.Addr(i)))
	}
	return out
}

// counter is a sink that counts.
type counter struct {
	off, failed atomic.Int64
	left        atomic.Int64
	done        chan struct{}
}

func (c *counter) PowerPolled(s node.PowerState, err error) {
	switch {
	case err != nil:
		c.failed.Add(1)
	case s == node.PowerOff:
		c.off.Add(1)
	}
	if c.left.Add(-1) == 0 {
		close(c.done)
	}
}

// sweep reads all once.
func sweep(t testing.TB, handles []bmc.Handle) *counter {
	t.Helper()
	c := &counter{done: make(chan struct{})}
	c.left.Store(int64(len(handles)))
	for _, h := range handles {
		h.Poll(c)
	}
	select {
	case <-c.done:
	case <-time.After(time.Minute):
		t.Fatalf("a sweep did not end: %d of %d are left", c.left.Load(), len(handles))
	}
	return c
}

// answer is a sink for one reading.
type answer chan error

func (a answer) PowerPolled(_ node.PowerState, err error) { a <- err }

func pollOnce(t testing.TB, h bmc.Handle) error {
	t.Helper()
	a := make(answer, 1)
	h.Poll(a)
	select {
	case err := <-a:
		return err
	case <-time.After(20 * time.Second):
		t.Fatal("a poll was never answered")
		return nil
	}
}

func asBMC(err error, to **bmc.Error) bool { return errors.As(err, to) }
