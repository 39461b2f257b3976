// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

// TeardownLimit is the limit on how many machines in use are torn down in an hour (T1).
type TeardownLimit interface {
	Status() TeardownStatus
	// Lift lets teardowns go on and starts a new count. For a period, allow further machines do not count.
	Lift(ctx context.Context, user string, allow int, period time.Duration) error
}

// TeardownStatus is the answer of the routes below /v1/x/teardown-limit.
type TeardownStatus struct {
	Limit     int       `json:"limit"`     // of the conductor that answers; 0 = off
	Auto      bool      `json:"auto"`      // it is the default, which follows the number of machines in use and counts only unconfirmed erasures
	Counted   int       `json:"counted"`   // in the last hour, since the last lift, and beyond the allowance
	Remaining *int      `json:"remaining"` // further machines that may be torn down now; nil = any number
	Tripped   bool      `json:"tripped"`
	TrippedAt time.Time `json:"tripped_at,omitzero"`

	Allowed      int       `json:"allowed"` // what is left of the allowance
	AllowedUntil time.Time `json:"allowed_until,omitzero"`
	LiftedAt     time.Time `json:"lifted_at,omitzero"`
	LiftedBy     string    `json:"lifted_by,omitempty"`

	Differing []ConductorLimit `json:"differing"` // the living conductors with another limit
}

// ConductorLimit is the limit of another conductor; 0 = it has none, and -1 = it has the default.
type ConductorLimit struct {
	Conductor string `json:"conductor"`
	Limit     int    `json:"limit"`
}

// Bounds and default of an allowance.
const (
	maxAllowance           = 1_000_000
	defaultAllowancePeriod = time.Hour
	maxAllowancePeriod     = 7 * 24 * time.Hour
)

func teardownRoutes() []route {
	status := openapi.For[TeardownStatus]("TeardownLimit")
	return []route{{
		method: get, path: "/x/teardown-limit", rule: policy.Must("teardown_limit:get"), handle: strict(showTeardownLimit),
		doc: openapi.OK("Show the hourly limit on teardowns", status),
	}, {
		method: post, path: "/x/teardown-limit/lift", rule: policy.Must("teardown_limit:lift"), handle: strict(liftTeardownLimit), rank: node.RankCommand,
		doc: openapi.Call("Lift the limit on teardowns, or allow a large teardown", http.StatusOK, openapi.Object("allow", "int", "period", "any"), status),
	}}
}

// showTeardownLimit is GET /v1/x/teardown-limit (P6).
func showTeardownLimit(r *request) error {
	if r.s.cfg.Teardowns == nil {
		return errNoRoute
	}
	return r.document(r.s.cfg.Teardowns.Status())
}

// liftTeardownLimit is POST /v1/x/teardown-limit/lift.
func liftTeardownLimit(r *request) error {
	limit := r.s.cfg.Teardowns
	if limit == nil {
		return errNoRoute
	}
	args, err := r.arguments("allow", "period")
	allow, period := 0, defaultAllowancePeriod
	if err := cmp.Or(err, param.Int(args, "allow", 0, maxAllowance, &allow), param.Seconds(args, "period", &period)); err != nil {
		return err
	}
	before := limit.Status()
	switch {
	case period < time.Second || period > maxAllowancePeriod:
		return invalid("Invalid period: wanted from 1 to %.0f seconds, found %g.", maxAllowancePeriod.Seconds(), period.Seconds())
	case allow == 0 && args["period"] != nil:
		return invalid("The period is how long an allowance lasts: wanted allow with it.")
	case before.Limit == 0:
		return refuse(node.Conflict, "Conductor %s has no limit to lift: max_teardowns_per_hour is 0 there.", r.s.cfg.Members.Self())
	}
	r.tell("action", "lift teardown limit", "tripped", before.Tripped, "counted", before.Counted, "allow", allow, "period", period.String())
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := limit.Lift(ctx, cmp.Or(r.user, "anonymous"), allow, period); err != nil {
		return err
	}
	return r.document(limit.Status())
}

// teardownWarnings says in a plan that its teardowns would meet the limit, whose default counts only the erased machines. What is left of it
// reveals the work of others, so a project learns only that it has tripped (A2).
func (c *Config) teardownWarnings(all, erased int, who policy.Principal) []string {
	if c.Teardowns == nil || all == 0 {
		return nil
	}
	s, count, unless := c.Teardowns.Status(), all, ""
	if s.Auto {
		count, unless = erased, " A job does not count if you confirm its machines in use, or state their number with --expect-in-use."
	}
	switch {
	case count == 0:
		return nil
	case s.Tripped:
		return []string{`The limit max_teardowns_per_hour has tripped: this teardown is refused until an admin runs "ferrite teardown-limit lift".` + unless}
	case who.System && s.Remaining != nil && count > *s.Remaining:
		return []string{fmt.Sprintf(`The limit max_teardowns_per_hour has room for %d more, so this can trip it for the whole cluster. `+
			`If it is planned, an admin should first run "ferrite teardown-limit lift --allow %d".%s`, *s.Remaining, count, unless)}
	default:
		return nil
	}
}
