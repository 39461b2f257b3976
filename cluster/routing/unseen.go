// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import "time"

// unseenLeader is a leader of the log that this conductor hears, but that is not in its View.
type unseenLeader struct {
	name  string
	since time.Time
}

// noteLeader records whether the leader is such a one. Only the Follower calls it.
func (p *Placement) noteLeader(name string, unseen bool) {
	known := p.unseen.Load()
	switch {
	case !unseen:
		p.unseen.Store(nil)
	case known == nil || known.name != name:
		p.unseen.Store(&unseenLeader{name, time.Now()})
	}
}

// UnseenLeader names a leader that has been missing from the View for a while, although it is heard; "" = there is none.
// That leader's side has then taken this conductor's nodes (S7).
func (p *Placement) UnseenLeader() string {
	leader := p.unseen.Load()
	if leader == nil || time.Since(leader.since) < FreezeAfter {
		return ""
	}
	return leader.name
}
