// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"sync"
	"time"
)

// PowerCounts is what the machines themselves have done since a stop began.
type PowerCounts struct {
	AllOff       time.Duration // until the last one went off; 0 = some are on
	StillOn      int
	LateStarts   int // of machines that the stop had not switched off, because a job reached them first
	StartedAgain int // of machines that had gone off
}

// powerLog follows the power of all machines.
type powerLog struct {
	mu      sync.Mutex // guards below
	began   time.Time  // zero = the stop has not begun
	wentOff map[int]bool
	now     PowerCounts
}

func newPowerLog(running int) *powerLog {
	return &powerLog{wentOff: map[int]bool{}, now: PowerCounts{StillOn: running}}
}

// begin forgets all but the number of running machines.
func (p *powerLog) begin() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.wentOff)
	p.began, p.now = time.Now(), PowerCounts{StillOn: p.now.StillOn}
	return p.began
}

func (p *powerLog) note(machine int, on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !on {
		p.wentOff[machine] = true
		if p.now.StillOn--; p.now.StillOn == 0 {
			p.now.AllOff = time.Since(p.began)
		}
		return
	}

	p.now.StillOn++
	p.now.AllOff = 0
	if p.wentOff[machine] {
		p.now.StartedAgain++
	} else {
		p.now.LateStarts++
	}
}

func (p *powerLog) counts() PowerCounts { p.mu.Lock(); defer p.mu.Unlock(); return p.now }

// offFor returns for how long all machines have been off.
func (p *powerLog) offFor() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now.StillOn > 0 {
		return 0
	}
	return time.Since(p.began) - p.now.AllOff
}
