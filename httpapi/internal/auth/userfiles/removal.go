// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package userfiles

import (
	"cmp"
	"slices"
	"time"
)

// awayLimit is how long the last report of an absent conductor counts. It may be the only one with the right file, but
// a host that never returns must not keep a removed user's tokens for the next user of that name.
const awayLimit = 24 * time.Hour

// MayStillHave returns the other conductors that are not known to lack the creator of an API token.
func (r *Registry) MayStillHave(user string) (names []string) {
	for _, other := range r.others() {
		counts := other.Present || other.reported && !r.longAway(other.Name)
		if counts && !slices.Contains(other.report.Missing, user) {
			names = append(names, other.Name)
		}
	}
	return names
}

func (r *Registry) longAway(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	since, away := r.awaySince[name]
	return away && time.Since(since) > awayLimit
}

func (r *Registry) noteAbsences(peers []Peer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	away := map[string]time.Time{}
	for _, peer := range peers {
		if !peer.Present {
			away[peer.Name] = cmp.Or(r.awaySince[peer.Name], time.Now())
		}
	}
	r.awaySince = away
}
