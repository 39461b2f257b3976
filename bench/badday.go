// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"ferrite/bench/internal/badday"
)

// BadDayConfig says how overload is measured.
type BadDayConfig struct {
	Machines   int
	Clients    int           // requests that the script has under way, at most one for each machine
	Sync       time.Duration // is added to each sync of the conductors
	For        time.Duration // how long the disks are slow at full load
	Profile    string        // of the gossip
	KillLeader bool
	Beside     string // the binary of another release; "" = none
	Dir        string // for the conductors' data
	Self       string
	Progress
}

// Name is that of the report.
func (c BadDayConfig) Name() string {
	if c.KillLeader {
		return "bad-day-kill"
	}
	return "bad-day"
}

// BadDay has a script switch a whole fleet on while the disks of three conductors are slow, and a person switch single machines off.
func BadDay(ctx context.Context, cfg BadDayConfig) (*Report, error) {
	r := newReport(cfg.Name(), cfg.Machines, 1)
	cfg.Clients = min(cfg.Clients, cfg.Machines)
	ours, err := cfg.measure(ctx, r, us, cfg.Self)
	if err != nil {
		return nil, err
	}
	if cfg.Beside != "" {
		if _, err := cfg.measure(ctx, r, cfg.Beside, cfg.Beside); err != nil {
			return nil, fmt.Errorf("%s: %w", cfg.Beside, err)
		}
	}
	r.sum()
	r.goal("best rate at a smaller load, against the rate at full load", ratioIn(ours, "best_smaller_per_s", "full_load_per_s"), 1/0.8)
	r.goal("another caller's power-off at full load, against no load", ours.spread("off_ratio"), 3)
	r.goal("seconds until the usual rate is back", ours.spread("recovery_s"), 30)
	r.goal("usual rate, against the lasting rate after recovery", ratioIn(ours, "usual_per_s", "lasting_per_s"), 1/0.8)
	r.goal("memory at full load, against the fleet at rest", ours.spread("memory_ratio"), 2)
	r.Notes = append(r.Notes, cfg.note())
	return r, nil
}

// ratioIn divides two figures of one row. It is 0, which meets no goal, if the second is.
func ratioIn(row *Row, a, b string) Spread {
	if by := row.spread(b).Median; by > 0 {
		return row.spread(a).times(1 / by)
	}
	return Spread{}
}

// measure adds the row of one binary.
func (c BadDayConfig) measure(ctx context.Context, r *Report, name, binary string) (*Row, error) {
	dir, err := os.MkdirTemp(c.Dir, "site")
	if err != nil {
		return nil, err
	}
	f, err := badday.Run(ctx, badday.Config{
		Binary: binary, Dir: dir, Machines: c.Machines, Clients: c.Clients, Sync: c.Sync, For: c.For, Profile: c.Profile, KillLeader: c.KillLeader,
		Say: func(format string, args ...any) { c.say("%s: %s", name, fmt.Sprintf(format, args...)) },
	})
	if err != nil {
		return nil, err
	}
	row := r.row(name, "")
	row.set("usual_per_s", f.UsualRate)
	row.set("best_smaller_per_s", slices.Max(slices.Collect(maps.Values(f.SmallRates))))
	row.set("full_load_per_s", f.FullRate)
	row.set("rate_ratio", ratioIn(row, "full_load_per_s", "best_smaller_per_s").Median)
	for i := range f.OffIdle {
		row.add("off_without_load_s", f.OffIdle[i].Seconds())
		row.add("off_at_full_load_s", f.OffLoaded[i].Seconds())
	}
	for _, took := range f.OffLoaded {
		row.add("off_ratio", took.Seconds()/row.spread("off_without_load_s").Median)
	}
	row.set("lasting_per_s", f.LastingRate)
	row.set("lasting_ratio", ratioIn(row, "lasting_per_s", "usual_per_s").Median)
	row.set("recovery_s", f.Recovery.Seconds())
	row.set("unfinished", float64(f.Unfinished))
	row.set("at_rest_mb", float64(f.RestMemory)/1e6)
	row.set("peak_mb", float64(f.PeakMemory)/1e6)
	row.set("memory_ratio", ratioIn(row, "peak_mb", "at_rest_mb").Median)
	return row, nil
}

func (c BadDayConfig) note() string {
	kill := ""
	if c.KillLeader {
		kill = " The leader is killed half-way, and stays down."
	}
	return fmt.Sprintf("Three conductors with default settings, except for more connections from one address, and the gossip profile %q. For %s each of their syncs takes %s longer, "+
		"while a script has %d power-ons under way.%s Rates count outcomes in the records. off: until another caller's power-off reaches its BMC; one "+
		"that is still under way when the disks recover would have taken longer. lasting: the mean of the 30 s "+
		"after that, still at full load; the usual rate has 256 clients. recovery_s: until 30 s with 80 %% of the "+
		"usual rate begin. Both end when nine tenths of the remaining machines are on. "+
		"Memory is that of the largest conductor, and is read at rest once it is level.",
		c.Profile, c.For, c.Sync, c.Clients, kill)
}
