// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"ferrite/persistence"
	"ferrite/persistence/seal"
)

// lockedBuffer is a log that a test may read while the store's goroutines write it.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// The process exits before a leader with conflicting entries can truncate applied ones.
func TestWhatIsAppliedIsNeverCutOff(t *testing.T) {
	var said lockedBuffer
	ended := 0
	dir := t.TempDir()
	s, err := Open(Config{Dir: dir, Name: "c1", Key: make([]byte, seal.KeySize), Logger: slog.New(slog.NewTextHandler(&said, nil)), Exit: func(int) { ended++ }})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i := range 3 {
		key := persistence.Key{Kind: persistence.KindSetting, ID: string(rune('a' + i))}
		if _, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: []byte("1")}}}); err != nil {
			t.Fatal(err)
		}
	}
	last, err := s.logs.LastIndex()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.logs.DeleteRange(uint64(s.Applied()), last); err == nil || ended != 1 || !strings.Contains(said.String(), "keep its data folder") {
		t.Errorf("cutting off what is applied: %v, ended %d times, said\n%s", err, ended, said.String())
	}
	if now, err := s.logs.LastIndex(); err != nil || now != last {
		t.Errorf("the log ends at %d (%v), wanted %d", now, err, last)
	}
	if err := s.logs.DeleteRange(1, 1); err != nil { // its head
		t.Error(err)
	}
}
