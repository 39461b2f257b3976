// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package novabacklog

import (
	"slices"
	"time"

	"ferrite/persistence"
)

// rest is how long a node is passed over after a failure, so that a Nova in trouble gets few requests.
const rest = 30 * time.Second

// turns decides which nodes are sent next, so that those for which Nova fails hold up no others.
type turns struct {
	failed    map[string]time.Time // when a node was last tried, by its record's id; an untried one has no entry
	recovered time.Time            // when a node that had failed was last sent; that ends all rests
}

// next chooses the untried nodes, and then those that have rested longest. If all rest, it chooses one, to notice Nova's return.
func (t *turns) next(all []persistence.Record, limit int) (taken []persistence.Record, untriedLeft bool) {
	failed, due := map[string]time.Time{}, 0
	for _, r := range all {
		at, tried := t.failed[r.ID]
		if tried {
			failed[r.ID] = at
		}
		if at.Before(t.recovered) || time.Since(at) >= rest {
			due++
		}
	}
	t.failed = failed // without the nodes that have left

	slices.SortFunc(all, func(a, b persistence.Record) int { return failed[a.ID].Compare(failed[b.ID]) })
	count := min(max(due, 1), limit, len(all))
	return all[:count], len(all)-len(failed) > count
}

// note takes the outcome of each node, and returns those that were sent.
func (t *turns) note(taken []persistence.Record, errs []error) (sent []persistence.Record) {
	now := time.Now()
	for i, r := range taken {
		if errs[i] != nil {
			t.failed[r.ID] = now
			continue
		}

		if _, hadFailed := t.failed[r.ID]; hadFailed {
			t.recovered = now
		}
		delete(t.failed, r.ID)
		sent = append(sent, r)
	}
	return sent
}
