// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import "time"

// This file has the changes of a machine and of its BMC that take time under a Profile.

const falseOffShare = 0.25 // of the BMCs; see Profile.FalseOff

// staleState is a power state that the BMC reports for a while, whatever the machine does.
type staleState struct {
	on   bool
	till time.Time // zero = there is none
}

func pending(till time.Time) bool { return !till.IsZero() && time.Now().Before(till) }

// showsOn is the power state that the BMC reports over all protocols.
func (b *BMC) showsOn() bool {
	if pending(b.stale.till) {
		return b.stale.on
	}
	return b.power
}

// switchByCommand switches the machine at once. The BMC shows that later.
func (b *BMC) switchByCommand(on bool) {
	if lag := b.Takes(b.f.cfg.Profile.PowerShows); lag > 0 && on != b.power {
		b.stale = staleState{b.showsOn(), time.Now().Add(lag)}
	}
	b.switchPower(on)
}

// shutDown asks the machine's system to end. A second request changes nothing.
func (b *BMC) shutDown() {
	takes := b.Takes(b.f.cfg.Profile.Shutdown)
	if takes == 0 || !b.power {
		b.switchPower(false)
		return
	}
	if b.shutdown != nil {
		return
	}

	var timer *time.Timer
	timer = time.AfterFunc(takes, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.shutdown == timer { // else it was canceled while this waited for the lock
			b.switchPower(false)
		}
	})
	b.shutdown = timer
}

// cancelShutdown is called when the system that was asked to end is gone, so that the next one keeps running.
func (b *BMC) cancelShutdown() {
	if b.shutdown != nil {
		b.shutdown.Stop()
		b.shutdown = nil
	}
}

// RestartController restarts the BMC itself, which takes as long as the profile says. The machine keeps running.
func (b *BMC) RestartController() { b.mu.Lock(); defer b.mu.Unlock(); b.restartController() }

func (b *BMC) restartController() {
	if takes := b.Takes(b.f.cfg.Profile.BMCRestart); takes > 0 {
		b.reset()
		b.backAt = time.Now().Add(takes)
		b.comeBack(b.backAt)
	}
}

// comeBack plays a BMC that answers before it has looked at its machine.
func (b *BMC) comeBack(at time.Time) {
	if lasts := b.f.cfg.Profile.FalseOff; lasts > 0 && b.draw(lasts) < falseOffShare {
		b.stale = staleState{on: false, till: at.Add(b.f.hurried(lasts))}
	}
}
