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

// StopConfig says how an emergency stop is measured.
type StopConfig struct {
	FirstHourConfig // Calm is how long the machines must stay off

	ForceAfter, KillAfter time.Duration
	Gossip                string        // the profile of the conductors
	Hurry                 float64       // divides the machines' times
	Limit                 time.Duration // of the stop
}

// stopTime is the goal for all machines to be off, beyond the time that their systems get to shut down.
const stopTime = 5 * time.Minute

// Name is that of the report.
func (c StopConfig) Name() string {
	if c.Hurry > 1 {
		return "stop-hurried"
	}
	return "stop"
}

// Stop shuts a busy fleet of realistic machines down and keeps it off, while the leader of three conductors is killed.
func Stop(ctx context.Context, cfg StopConfig) (*Report, error) {
	if err := cfg.check(ctx); err != nil {
		return nil, err
	}
	profile, err := sim.ProfileNamed("realistic")
	if err != nil {
		return nil, err
	}

	site := firsthour.Config{
		Binary: cfg.Self, Dir: cfg.Dir, Machines: cfg.Machines, Profile: profile, Hurry: cfg.Hurry, Limit: cfg.Limit,
		Say: func(step string) { cfg.say("%s", step) },
	}
	o, err := firsthour.RunStop(ctx, site, firsthour.StopConfig{ForceAfter: cfg.ForceAfter, KillAfter: cfg.KillAfter, Watch: cfg.Calm, Gossip: cfg.Gossip})
	if err != nil {
		return nil, err
	}

	r := newReport(cfg.Name(), cfg.Machines, 1)
	row := r.row(us, "")
	row.set("all_off_s", o.AllOff.Seconds())
	row.set("still_on", float64(o.StillOn))
	row.set("started_again", float64(o.StartedAgain))
	row.set("late_starts", float64(o.LateStarts))
	row.set("command_s", o.Seconds)
	row.set("failed", float64(o.Failed))
	row.Note = fmt.Sprintf("%.200s", o.FirstError)
	if o.Stopped {
		row.Note = "stopped at the limit " + row.Note
	}
	r.sum()

	var stayedOff Spread // without a figure, the goal is missed
	if o.StartedAgain == 0 {
		stayedOff = row.spread("all_off_s")
	}
	r.goal("seconds until all machines are off, if none starts again", stayedOff, (stopTime + cfg.ForceAfter).Seconds())
	r.Notes = append(r.Notes, fmt.Sprintf("Three conductors with notifications at info and the gossip profile %q. The IPMI machines are realistic, with their times "+
		"divided by %g, and one in 20 ignores its button. When the soft-off with --keep-off and --force-after %s began, %d were on, and a power-on and a "+
		"deployment had yet to start %d. The leader was killed %s later, and stayed down. All figures but command_s and failed are counted at the machines, "+
		"until the command has ended and all have been off for %s. late_starts are of machines that a job reached before the stop did, "+
		"and started_again of those that had gone off.", cfg.Gossip, cfg.Hurry, cfg.ForceAfter, o.Running, o.Waiting, cfg.KillAfter, cfg.Calm))
	return r, nil
}
