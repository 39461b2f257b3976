// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// However often a process is killed, at most three of its runs open sessions with a BMC in any minute.
func TestCrashLoopIsSlowed(t *testing.T) {
	for _, every := range []time.Duration{time.Second, 5 * time.Second, 20 * time.Second, 40 * time.Second, 70 * time.Second} {
		file := filepath.Join(t.TempDir(), "starts")
		now := time.Date(2026, 11, 21, 10, 0, 0, 0, time.UTC)
		var opened []time.Time // runs that lasted until they opened sessions
		quiet := 0
		for range 100 {
			s, err := noteStart(file, now)
			if err != nil {
				t.Fatal(err)
			}
			from := s.from
			if from.IsZero() {
				from = now
			} else {
				quiet++
			}
			if wait := from.Sub(now); wait > startsTime {
				t.Fatalf("a start waits for %s", wait)
			}
			if now = now.Add(every); !from.After(now) {
				opened = append(opened, from)
			}
		}
		const most = 2 // plus one earlier long run: one of the usual four slots stays free
		for i := most; i < len(opened); i++ {
			if gap := opened[i].Sub(opened[i-most]); gap < time.Minute {
				t.Fatalf("a start every %s: %d of them opened sessions within %s", every, most+1, gap)
			}
		}
		if len(opened) < 2 || (every > 35*time.Second) != (quiet == 0) {
			t.Errorf("a start every %s: %d opened sessions, %d began quietly", every, len(opened), quiet)
		}
	}
}

func TestOrderlyEndsDoNotCount(t *testing.T) {
	file := filepath.Join(t.TempDir(), "starts")
	now := time.Now()
	for range 20 {
		s, err := noteStart(file, now)
		if err != nil || !s.from.IsZero() {
			t.Fatalf("a start after an orderly end waits until %s (%v)", s.from, err)
		}
		if err := s.end(); err != nil {
			t.Fatal(err)
		}
		now = now.Add(time.Second)
	}
	if b, err := os.ReadFile(file); err != nil || len(b) != 0 {
		t.Errorf("the account holds %q (%v)", b, err)
	}
	if err := os.WriteFile(file, []byte("garbage\n\x00\n"+now.Add(time.Hour).Format(time.RFC3339Nano)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if s, err := noteStart(file, now); err != nil || !s.from.IsZero() {
		t.Errorf("an account of garbage: %v, %v", s.from, err)
	}
}
