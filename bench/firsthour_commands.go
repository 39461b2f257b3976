// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"time"

	"ferrite/bench/internal/firsthour"
	"ferrite/internal/sim"
)

// CommandsConfig says how commands are measured on machines that take time.
type CommandsConfig struct {
	FirstHourConfig
	Bench   string // names the report
	Profile sim.Profile
	Hurry   float64 // divides its times
	Redfish bool
	Phases  []string      // some of enroll, verify, soft-off, on and off; or provide and deploy
	Limit   time.Duration // of a phase
}

// Commands runs the product's commands for a whole fleet as a user would: with --wait, and at their default pace.
func Commands(ctx context.Context, cfg CommandsConfig) (*Report, error) {
	if err := cfg.check(ctx); err != nil {
		return nil, err
	}

	h := firstHour{cfg.FirstHourConfig, newReport(cfg.Bench, cfg.Machines, cfg.Rounds)}
	err := h.takeTurns(func(name string, site firsthour.Config) error {
		site.Profile, site.Hurry, site.Redfish = cfg.Profile, cfg.Hurry, cfg.Redfish
		site.Phases, site.Limit = cfg.Phases, cfg.Limit
		outcomes, err := firsthour.RunPhases(ctx, site)
		for _, o := range outcomes {
			h.addOutcome(h.row(name, o.Name), o)
		}
		return err
	})
	if err != nil {
		return nil, err
	}

	r := h.report
	r.sum()
	r.Notes = append(r.Notes, fmt.Sprintf("A lone conductor with the default settings and notifications at info, and simulated machines with 256 in each /24. "+
		"Their times are divided by %g, and the conductor's are not. The commands wait, and have no flag for their pace. failed is what a command reports, "+
		"and reached counts the nodes at its goal afterwards. cpu_s and peak_mb, which is anonymous memory, are the conductor's. "+
		"starts_per_s is the most in any second in one /24, counted at the machines. slowest_request_ms is of a GET and a PATCH "+
		"that an idle node gets every second.", cfg.Hurry))
	return r, nil
}

func (h firstHour) addOutcome(row *Row, o firsthour.Outcome) {
	row.add("wall_s", o.Seconds)
	row.add("reached", float64(o.Reached))
	row.add("cpu_s", o.CPUSeconds)
	row.add(figPeak, float64(o.PeakMemory)/1e6)
	row.add("slowest_request_ms", o.SlowestRequest.Seconds()*1e3)
	row.add("failed_requests", float64(o.FailedRequests))
	if o.MostStarts > 0 {
		row.add("starts_per_s", float64(o.MostStarts))
	}
	if o.Stopped {
		row.Note = "stopped at the limit, so no later phase ran"
		return
	}
	row.add("failed", float64(o.Failed))
	if o.Failed > 0 {
		row.Note = fmt.Sprintf("%.200s", o.FirstError)
	}
}
