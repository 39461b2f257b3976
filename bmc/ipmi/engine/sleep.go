// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"time"
)

// sleep is what the shard's goroutine waits for, besides requests.
type sleep uint8

const (
	awake     sleep = iota
	listening       // packets and timers
	gathering       // the end of a short pause
)

// sleep waits for packets, the next timer or a request.
func (sh *shard) sleep() (int, error) {
	var until time.Time
	next, ok := sh.wheel.next()
	if sh.loginQueue.head != nil || sh.urgentLogins.head != nil {
		next, ok = min(sh.now+int64(tick), orMax(next, ok)), true
	}
	if len(sh.lineTimers) > 0 {
		next, ok = min(sh.lineTimers[0].due, orMax(next, ok)), true
	}
	if sh.shuttingDown {
		next, ok = min(sh.shutdownBy, orMax(next, ok)), true
	}
	if ok {
		until = sh.start.Add(time.Duration(next))
	}
	sh.socks[mainPort].arm(until) // before sleeping is set, so that a wake is not overwritten
	if !sh.fallAsleep(listening) {
		return 0, nil
	}
	defer sh.getUp()
	return sh.socks[mainPort].wait()
}

// fallAsleep announces a wait, unless a request or a lent batch has come meanwhile.
func (sh *shard) fallAsleep(how sleep) bool {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	hasPackets := sh.lent != [portCount]int{}
	hasRequests := len(sh.inbox) > 0 || len(sh.wokenLines) > 0
	if hasPackets || hasRequests || sh.stopped() {
		return false
	}
	sh.sleeping = how
	return true
}

func (sh *shard) getUp() {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.sleeping = awake
}

func orMax(v int64, ok bool) int64 {
	if ok {
		return v
	}
	return 1<<63 - 1
}

// rouseLocked unlocks mu and wakes the goroutine if it sleeps.
func (sh *shard) rouseLocked() {
	asleep := sh.sleeping
	sh.sleeping = awake
	sh.mu.Unlock()
	switch asleep {
	case listening:
		sh.socks[mainPort].wake()
	case gathering:
		select {
		case sh.roused <- struct{}{}:
		default:
		}
	case awake:
	}
}
