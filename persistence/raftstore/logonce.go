// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"sync"
	"time"
)

// logOnce rate-limits repeated log lines: each text is logged at most once per sayAgain.
type logOnce struct {
	mu sync.Mutex // guards at
	at map[string]time.Time
}

const (
	sayAgain = time.Minute
	maxSaid  = 256
)

// due reports whether it is time to log this again.
func (t *logOnce) due(what string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if last, ok := t.at[what]; ok && time.Since(last) < sayAgain {
		return false
	}
	if t.at == nil || len(t.at) >= maxSaid {
		t.at = map[string]time.Time{}
	}
	t.at[what] = time.Now()
	return true
}
