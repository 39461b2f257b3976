// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"time"

	"ferrite/httpapi"
)

// teardownLimit is the limit on teardowns as the API and the metrics see it.
type teardownLimit struct{ c *core }

// Status implements httpapi.TeardownLimit.
func (t teardownLimit) Status() httpapi.TeardownStatus {
	s := httpapi.TeardownStatus{Limit: t.c.teardowns.Limit(), Auto: t.c.teardowns.Auto(), Differing: t.differing()}
	if s.Limit == 0 {
		return s
	}
	r, now := t.c.teardowns.Read(), time.Now()
	s.Counted, s.Remaining, s.Allowed = r.Counted(), new(r.Room(s.Limit, now)), r.Allowance(now)
	s.Tripped, s.TrippedAt, s.LiftedAt, s.LiftedBy = r.Tripped(), r.TrippedAt, r.LiftedAt, r.LiftedBy
	if s.Allowed > 0 {
		s.AllowedUntil = r.AllowedUntil
	}
	return s
}

// differing returns the living conductors that were started with another limit.
func (t teardownLimit) differing() []httpapi.ConductorLimit {
	view, others := t.c.living(), []httpapi.ConductorLimit{}
	for name, m := range t.c.registered.All() {
		_, alive := view.Find(name)
		if alive && name != t.c.cfg.Name && m.MaxTeardowns != t.c.cfg.MaxTeardowns {
			others = append(others, httpapi.ConductorLimit{Conductor: name, Limit: m.MaxTeardowns})
		}
	}
	return others
}

// Lift implements httpapi.TeardownLimit.
func (t teardownLimit) Lift(ctx context.Context, user string, allow int, period time.Duration) error {
	return t.c.teardowns.Lift(ctx, user, allow, period)
}

func (t teardownLimit) report(s scrape) {
	status := t.Status()
	s.add("conductor_teardown_limit", "The present limit by max_teardowns_per_hour; 0 = no limit.", float64(status.Limit), nil)
	s.add("conductor_teardown_limit_counted", "Machines in use that count against that limit, in the whole cluster.", float64(status.Counted), nil)
	s.add("conductor_teardown_limit_tripped", "1 while the teardowns that count are refused, until an admin lifts the limit.", oneIf(status.Tripped), nil)
}
