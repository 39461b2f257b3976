// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"slices"
	"time"

	"ferrite/cluster"
)

// A disk must stay low or stay in order for a while before nodes move: a compaction may make room within a second, and a disk at its
// watermark would move them back and forth.
const (
	giveAwayAfter = 2 * time.Second
	takeBackAfter = 10 * time.Second
)

// lowDisk decides when a conductor gives its nodes away for lack of disk space. It cannot commit for them, so it announces itself as cut
// off from the log (S7): peers of every version then place its nodes elsewhere, and may claim its open operations.
type lowDisk struct {
	low   bool
	since time.Time // of the last change of low
	away  bool
}

// givesAway reports whether self should own no nodes now. It keeps them if no other conductor could do more for them.
func (d *lowDisk) givesAway(now time.Time, low bool, self cluster.Member, v *cluster.View) bool {
	if low != d.low {
		d.low, d.since = low, now
	}
	if held := now.Sub(d.since); low && held >= giveAwayAfter || !low && held >= takeBackAfter {
		d.away = low
	}
	return d.away && slices.ContainsFunc(v.Members, func(m cluster.Member) bool { return m.Name != self.Name && !m.Full && m.Takes(self.Group) })
}
