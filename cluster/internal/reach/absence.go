// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"time"

	"ferrite/cluster"
)

// peerPatience is how long a peer that has fallen silent may only be paused.
const peerPatience = 30 * time.Second

// expectedPeers says by name until when a peer that has taken nodes is expected to do so again.
type expectedPeers map[string]time.Time

// update enters a View, and reports whether such a peer is missing from it, or cut off from the log. One that says that
// it takes no nodes is not waited for.
func (e expectedPeers) update(now time.Time, self cluster.Member, v *cluster.View) (awaited bool) {
	for _, m := range v.Members {
		if m.Name != self.Name && m.Takes(self.Group) {
			e[m.Name] = now.Add(peerPatience)
		}
	}

	for name, until := range e {
		m, found := v.Find(name)
		silent := !found || m.Cut
		switch {
		case found && m.Takes(self.Group):
		case !silent, now.After(until):
			delete(e, name)
		case self.Cut: // it could serve no node either, so this time does not count
			e[name] = now.Add(peerPatience)
			awaited = true
		default:
			awaited = true
		}
	}
	return awaited
}
