// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmctest

import (
	"strings"
	"sync"
	"testing"

	"ferrite/bmc"
	"ferrite/internal/testkit/testwait"
)

// Screen is a bmc.LineSink that records output and events.
type Screen struct {
	mu     sync.Mutex
	text   strings.Builder
	events []bmc.LineEvent
}

// Output keeps output.
func (s *Screen) Output(b []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text.Write(b)
}

// Write is Output for programs.
func (s *Screen) Write(b []byte) (int, error) {
	s.Output(b)
	return len(b), nil
}

// Event keeps an event.
func (s *Screen) Event(e bmc.LineEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.events = append(s.events, e)
}

// Await waits until the screen contains want, and returns the whole screen.
func (s *Screen) Await(t testing.TB, want string) (text string) {
	t.Helper()
	s.poll(t, want, func() bool {
		text = s.text.String()
		return strings.Contains(text, want)
	})
	return text
}

// AwaitEvent waits for the first event of a kind.
func (s *Screen) AwaitEvent(t testing.TB, kind bmc.LineEventKind) (e bmc.LineEvent) {
	t.Helper()
	s.poll(t, kind, func() bool {
		for _, e = range s.events {
			if e.Kind == kind {
				return true
			}
		}
		return false
	})
	return e
}

func (s *Screen) poll(t testing.TB, want any, found func() bool) {
	t.Helper()
	if !testwait.Poll(testwait.Timeout, func() bool { s.mu.Lock(); defer s.mu.Unlock(); return found() }) {
		s.mu.Lock()
		defer s.mu.Unlock()
		t.Fatalf("the line never showed %#v: screen %q, events %v", want, s.text.String(), s.events)
	}
}
