// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package novabacklog

import (
	"cmp"
	"slices"
	"time"

	"ferrite/persistence"
)

// waitPerPlace is how long Nova must keep a turn waiting for the next one to get another place. Instances that hang then wait side by
// side, and Nova gets no more requests a minute than if it failed at once.
const waitPerPlace = 4 * time.Second

// turns decides which nodes are sent next. Each update that Nova accepts earns two places in the next turn. So a Nova in trouble gets one
// node at a time, and the nodes for which it fails do not stop the others.
type turns struct {
	failed     map[string]time.Time // when a node was last tried, by its record's id; an untried one has no entry
	accepted   uint64               // Set.Accepted at the last turn
	unfinished bool                 // that turn left nodes out; if not, what Nova has accepted since may predate a new outage
	took       time.Duration        // that turn's requests
}

// next chooses the untried nodes, the newest first, and then those that were tried longest ago.
func (t *turns) next(all []persistence.Record, limit int, accepted uint64) []persistence.Record {
	failed := map[string]time.Time{}
	for _, r := range all {
		if at, tried := t.failed[r.ID]; tried {
			failed[r.ID] = at
		}
	}
	t.failed = failed // without the nodes that have left

	slices.SortFunc(all, func(a, b persistence.Record) int {
		return cmp.Or(failed[a.ID].Compare(failed[b.ID]), cmp.Compare(b.Rev, a.Rev))
	})

	places := 1 + int(t.took/waitPerPlace)
	if t.unfinished && accepted > t.accepted {
		places = max(places, 2*int(accepted-t.accepted))
	}
	places = min(places, limit)
	t.accepted, t.unfinished = accepted, places < len(all)
	return all[:min(places, len(all))]
}

// note takes the outcome of each node, and returns those that were sent.
func (t *turns) note(taken []persistence.Record, errs []error) (sent []persistence.Record) {
	now := time.Now()
	for i, r := range taken {
		if errs[i] != nil {
			t.failed[r.ID] = now
			continue
		}

		delete(t.failed, r.ID)
		sent = append(sent, r)
	}
	return sent
}
