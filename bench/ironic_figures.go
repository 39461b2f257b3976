// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"math"
	"strings"

	"ferrite/bench/internal/outside"
)

const figLargest = "largest_fleet_computed"

func (x *Row) setSync(t outside.Turn, f outside.SyncFigures) {
	interval := t.Interval.Seconds()
	x.set("enroll_s", f.Enroll.Seconds())
	x.set("verify_s", f.Verify.Seconds())
	x.set("switch_on_s", f.SwitchOn.Seconds())
	x.set(figRate, float64(f.Readings)/interval)
	x.set("age_max_s", f.Oldest.Seconds())
	for _, took := range f.Noticed {
		x.add("notice_s", took.Seconds())
	}

	if f.Last == (outside.Cost{}) {
		return
	}
	x.set("early_cpu_percent", 100*f.Early.CPU.Seconds()/(2*interval))
	x.set("cpu_percent", 100*f.Last.CPU.Seconds()/interval)
	x.set("memory_mb", float64(f.Last.Memory)/1e6)
	if needed := min(f.Readings, t.Machines); needed > 0 { // reading too often must not make a reading look cheap
		x.set(figCPU, float64(f.Last.CPU.Microseconds())/float64(needed))
	}
}

// setLargestBySweep is for a service that reads its fleet as fast as it can, and then rests.
func (x *Row) setLargestBySweep(t outside.Turn, f outside.SyncFigures) {
	largest := float64(f.Readings) // if it completed no sweep, it has never rested
	if f.Sweep > 0 {
		x.set("sweep_s", f.Sweep.Seconds())
		largest = float64(t.Machines) * t.Interval.Seconds() / f.Sweep.Seconds()
	}
	x.set(figLargest, math.Floor(largest))
}

// setLargestByCosts is for Ferrite, whose sweep fills the interval with any fleet.
func (x *Row) setLargestByCosts(t outside.Turn, f outside.SyncFigures) {
	if f.Oldest > t.Interval+t.Interval/20 { // a sweep that begins once in each interval, as Ironic's does, needs some slack too
		x.Note = "It did not keep the interval, so no largest fleet is computed."
		return
	}

	sweep := setup{BMCs: t.Machines, Interval: t.Interval, Redfish: t.Protocol == outside.Redfish, Paced: true}
	costs := sweepCosts{reading: x.spread(figCPU).Median, node: float64(f.Last.Memory) / float64(t.Machines)}
	limit := capacity(sweep, costs, thisHost()).Limits[0]
	x.set(figLargest, float64(limit.Nodes))
	x.Note = fmt.Sprintf("The limit that comes first is %s, with %s.", limit.Resource, limit.size())
}

func (x *Row) setTakeover(f outside.TakeoverFigures) {
	x.set("power_accepted_s", f.Accepted.Seconds())
	x.set("last_restore_s", f.LastRestore.Seconds())
	x.set("consoles_lost", float64(f.Lost))
	x.set("consoles_restored", float64(f.Restored))
	if f.Restored < f.Lost {
		x.Note = "The wait ended before the last console_restore, so that time is a lower bound."
	}
}

// method is what a reader of the report must know to judge it.
func (c IronicConfig) method() []string {
	notes := []string{
		fmt.Sprintf("Each turn is one run with %d clients. Simulated BMCs answer an IPMI packet after %s, and a Redfish request over TLS after %s. "+
			"Once the fleet is on, the power sync is watched for three intervals of %s, and %d machines are switched off during the first. "+
			"CPU and memory (PSS) include child processes and the database.",
			outside.Clients, outside.IPMI.Delay(), outside.Redfish.Delay(), c.Interval, outside.Changes),
		"The largest fleets are computed. A peer's is the rate of its fastest sweep, kept up for a whole interval; that is too low if it paces its sweep. " +
			"Ferrite's is the first limit that the costs of its large turn would reach, as in `ferrite bench sync`.",
		"The time to notice a change favors Ferrite, which reads a machine more often just after switching it. In a settled fleet, expect half an interval of both.",
	}
	if c.Endpoint != "" {
		return notes
	}

	oneLine := func(settings string) string { return strings.Join(strings.Fields(settings), " ") }
	return append(notes, fmt.Sprintf("Both products have one conductor, or %d for the takeover, and their default settings, except for the interval "+
		"and a sync that only observes. Ironic has its API service, JSON-RPC and MariaDB. The tuned one has `%s`, and for the takeover also `%s`. "+
		"Its ipmitool loads a list of one vendor in place of IANA's.",
		takeoverConductors, oneLine(outside.WorkerTuning), oneLine(outside.TakeoverTuning)))
}
