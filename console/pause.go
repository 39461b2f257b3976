// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"sync"
	"time"
)

const (
	longPause  = 10 * time.Second
	pauseDrain = 3 * time.Second // to read and drop what the sockets collected during a pause
)

// pauseDetector notices that this process was frozen. Keys wait in its sockets meanwhile, and by the time it resumes, the user
// may have typed them again through another conductor.
type pauseDetector struct {
	mu            sync.Mutex
	last, resumed time.Time
}

// tick records that the process runs.
func (p *pauseDetector) tick(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.overdue(now) {
		p.resumed = now
	}
	p.last = now
}

// recent reports whether a pause has just ended, even before the first tick after it.
func (p *pauseDetector) recent(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.overdue(now) || now.Sub(p.resumed) < pauseDrain
}

func (p *pauseDetector) overdue(now time.Time) bool {
	return !p.last.IsZero() && now.Sub(p.last) > longPause
}
