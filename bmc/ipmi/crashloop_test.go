// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
)

// An unwritable starts file does not prevent a start.
func TestNoAccountOfStarts(t *testing.T) {
	cfg := quick()
	cfg.StartsFile = filepath.Join(t.TempDir(), "no", "such", "folder")
	f, e := fleet(t, nil), started(t, cfg)
	if err := pollOnce(t, prepare(t, e, at(f.Addr(0)))); err != nil {
		t.Error(err)
	}
}

// The third start after two that did not end properly opens sessions only for foreground calls.
func TestQuietStart(t *testing.T) {
	cfg := quick()
	cfg.StartsFile = filepath.Join(t.TempDir(), "starts")
	var times []string
	for range 2 {
		times = append(times, time.Now().UTC().Format(time.RFC3339Nano))
	}
	if err := os.WriteFile(cfg.StartsFile, []byte(strings.Join(times, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	f := fleet(t, func(c *sim.Config) { c.BMCs = 20 })
	e := started(t, cfg)
	c := &counter{want: 20, done: make(chan struct{})}
	for _, h := range handles(t, e, f) {
		h.Poll(c)
	}
	if _, err := e.Driver().Power.PowerState(context.Background(), at(f.Addr(3))); err != nil {
		t.Fatal(err)
	}
	if n := f.Sessions(); n != 1 {
		t.Errorf("%d sessions: wanted that of the command alone", n)
	}
	testwait.Until(t, "the reading of that BMC is answered", func() bool { return c.off.Load() == 1 })
	if s := e.Stats(); s.Handshakes != 1 {
		t.Errorf("%d handshakes: wanted one", s.Handshakes)
	}
}
