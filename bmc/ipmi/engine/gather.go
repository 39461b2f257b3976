// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "time"

// Waking up for a packet costs more than handling it, and the answers to a batch of readings arrive one by one. So a shard that has just
// handled a packet lets the next ones gather in its socket, as long as nobody waits for them (ADR 66).
const (
	gatherTime = 2 * time.Millisecond
	gatherFrom = 8  // outstanding answers
	gatherRate = 50 // pauses a second, so that they cost a caller who waits for each batch at most a tenth of its time
)

// attend makes the shard take each packet at once while a foreground call may wait for it.
func (sh *shard) attend(c *Call) {
	if c != nil && !c.Slow {
		sh.attentiveTill = sh.now + int64(sh.patience())
	}
}

// mayGather reports whether many answers are on their way, and none of them to a foreground call or a console.
func (sh *shard) mayGather() bool {
	if _, oneByOne := sh.socks[mainPort].(*portable); oneByOne { // it cannot look into its socket without waiting
		return false
	}
	awaited := sh.now < sh.attentiveTill || len(sh.lines) > 0 || sh.shuttingDown
	return sh.outstanding() >= gatherFrom && !awaited && sh.pauses.next <= sh.now
}

// gather pauses for gatherTime or until a request comes.
func (sh *shard) gather() {
	if !sh.fallAsleep(gathering) {
		return
	}
	if sh.pauses.take(sh.now); sh.gathered == nil {
		sh.gathered = time.NewTimer(gatherTime)
	}
	sh.gathered.Reset(gatherTime)
	select {
	case <-sh.gathered.C:
	case <-sh.roused:
		sh.gathered.Stop()
	}
	sh.getUp()
}

// A job has dozens of calls under way, and each of their packets would wake the shard twice. So from crowdFrom callers on, it pauses
// between its turns for crowdPause, which is less than a BMC takes to answer.
const (
	crowdFrom  = 8
	crowdPause = time.Millisecond
)

// hasCrowd reports whether so many foreground calls are under way that they are served in batches.
func (sh *shard) hasCrowd() bool {
	_, oneByOne := sh.socks[mainPort].(*portable)
	return !oneByOne && sh.callers.Load() >= crowdFrom
}
