// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"strings"

	"ferrite/bench/internal/outside"
)

const figMostReadings = "most_readings_per_s"

func (x *Row) setArrival(times outside.Arrival) {
	x.set("enroll_s", times.Enroll.Seconds())
	x.set("verify_s", times.Verify.Seconds())
	x.set("switch_on_s", times.SwitchOn.Seconds())
}

func (x *Row) setSync(t outside.Turn, f outside.SyncFigures) {
	interval := t.Interval.Seconds()
	x.set(figRate, float64(f.Readings)/interval)
	x.set("age_max_s", f.Oldest.Seconds())
	for _, took := range f.Noticed {
		x.add("notice_s", took.Seconds())
	}

	if f.Cost == (outside.Cost{}) {
		return
	}
	x.set("cpu_percent", 100*f.Cost.CPU.Seconds()/interval)
	x.set("memory_mb", float64(f.Cost.Memory)/1e6)
	x.set("anonymous_mb", float64(f.Cost.Anonymous)/1e6)
	if needed := min(f.Readings, t.Machines); needed > 0 { // reading too often must not make a reading look cheap
		x.set(figCPU, float64(f.Cost.CPU.Microseconds())/float64(needed))
	}
}

func measureRate(ctx context.Context, fleet *outside.Fleet, row *Row) error {
	f, err := fleet.Rate(ctx)
	if err != nil {
		return err
	}

	fleet.Say("%.0f readings a second", f.Readings)
	row.add(figMostReadings, f.Readings)
	row.add("busy_cores", f.Cores)
	row.add(figCPU, 1e6*f.Cores/f.Readings)
	return nil
}

func (c IronicConfig) measureTakeover(ctx context.Context, fleet *outside.Fleet, row *Row) error {
	f, err := fleet.Takeover(ctx, c.Wait)
	if err != nil {
		return err
	}

	row.add("power_accepted_s", f.Accepted.Seconds())
	row.add("power_off_at_bmc_s", f.AtBMC.Seconds())
	row.add("last_restore_s", f.LastRestore.Seconds())
	row.add("consoles_lost", float64(f.Lost))
	row.add("consoles_restored", float64(f.Restored))
	if f.Restored < f.Lost {
		row.Note = "The wait ended before the last console_restore, so that time is a lower bound."
	}
	return nil
}

// method is what a reader of the report must know to judge it.
func (c IronicConfig) method() []string {
	machine := outside.Typical()
	notes := []string{
		fmt.Sprintf("Each product gets %d clients. Its simulated machines take the median times of the profile \"realistic\": %s for an IPMI packet, "+
			"%s for a Redfish request over TLS, or twice that after a rest, and %s until a new power state shows.",
			outside.Clients, machine.IPMI.Median, machine.Redfish.Median, machine.PowerShows.Median),
		fmt.Sprintf("In the parts ipmi and redfish, "+
			"the fleets arrive once, from the right column to the left, and stay. Then their power syncs are watched side by side for three intervals of %s. "+
			"In the first, %d machines are switched off. The third gives the readings, the CPU and the memory. "+
			"CPU and memory include all processes of a product, with their children. Ferrite makes no health checks, because Ironic makes none.",
			c.Interval, outside.Changes),
	}
	if c.Endpoint != "" {
		return notes
	}

	oneLine := func(settings string) string { return strings.Join(strings.Fields(settings), " ") }
	return append(notes,
		fmt.Sprintf("Both products have one conductor, or three for the takeover, and their default settings, except for the interval "+
			"and a sync that only observes. Ironic has its API service, JSON-RPC and MariaDB, which its CPU and memory include. "+
			"The tuned one has `%s`, and for the takeover also `%s`. Its ipmitool loads a list of one vendor in place of IANA's. "+
			"The takeover of the untuned one has one round.",
			oneLine(outside.WorkerTuning), oneLine(outside.TakeoverTuning)),
		fmt.Sprintf("The rates are counted at the BMCs for %s. These BMCs answer after %s, "+
			"so that the CPU is the limit, which the simulator shares. Ironic has a conductor for each core, up to eight, and an interval of 1 s. "+
			"Its three fetches of a Redfish system count as one reading. Ferrite is one conductor with an interval of %s and `%s`.",
			outside.RateWindow, outside.QuickDelay, outside.FerriteRateInterval, oneLine(outside.NoRateLimits)))
}
