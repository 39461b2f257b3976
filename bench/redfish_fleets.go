// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// redfishFleet is a kind of BMCs.
type redfishFleet struct {
	name      string
	closes    bool
	noTickets bool
	chassis   bool
}

var redfishFleets = []redfishFleet{
	{name: "keeping"},
	{name: "closing", closes: true},
	{name: "closing-no-tickets", closes: true, noTickets: true},
	{name: "chassis", chassis: true},
}

const (
	idlePart  = 9    // of the interval, after which a closing BMC ends an idle connection: 5 s by default
	floorBMCs = 1000 // at most
	floorName = "a bare TLS handshake and GET"
)

// The fleet "chassis".
const (
	chassisSystems = 45
	chassisAnswer  = 2 * time.Second
	hangsEvery     = 10 * chassisSystems // one of so many sleds hangs
)

// sound counts the machines that can be read.
func (s setup) sound() int {
	if s.Chassis {
		return s.BMCs - s.BMCs/hangsEvery
	}
	return s.BMCs
}

// RedfishFleets are the values of SyncConfig.Fleets.
func RedfishFleets() (names []string) {
	for _, f := range redfishFleets {
		names = append(names, f.name)
	}
	return names
}

// rowOf names the row of a contender that reads this fleet.
func (f redfishFleet) rowOf(contender string) string { return contender + ", " + f.name + " BMCs" }

// syncFleets measures the paced sweep of one Redfish fleet after the other.
func syncFleets(ctx context.Context, cfg SyncConfig) (*Report, error) {
	r := newReport(cfg.bareBench(), cfg.BMCs, cfg.Rounds)
	cfg.describe(r)
	for _, f := range redfishFleets {
		if !slices.Contains(cfg.Fleets, f.name) {
			continue
		}
		if err := f.measure(ctx, cfg, r); err != nil {
			return nil, fmt.Errorf("%s BMCs: %w", f.name, err)
		}
	}

	r.Notes = append(r.Notes, pacedMethod, fmt.Sprintf("Closing BMCs end a connection that is idle for %s. They resume TLS 1.3 sessions, "+
		"or speak TLS 1.2 without tickets. The BMCs count requests and connections during the measurement, and logins from the start.",
		(cfg.PacedInterval/idlePart).Round(time.Millisecond)))
	r.sum()
	r.judgeChassis(cfg.PacedInterval)
	return r, nil
}

// judgeChassis adds the goal of the fleet of chassis, if that was measured.
func (r *Report) judgeChassis(interval time.Duration) {
	for _, x := range r.Results {
		if _, isChassis := x.figure("most_at_once"); isChassis {
			age, _ := x.figure("age_max_s")
			r.goal("oldest state of a sound sled, in seconds", age, interval.Seconds())
		}
	}
}

func (f redfishFleet) measure(ctx context.Context, cfg SyncConfig, r *Report) error {
	s := cfg.pacedSetup()
	s.NoTickets = f.noTickets
	s.Chassis = f.chassis
	if f.chassis {
		r.Notes = append(r.Notes, fmt.Sprintf("Each controller of a chassis has %d systems, and answers after %s. "+
			"In every tenth, one sled gets status 502 after 30 s. The age is that of the sound sleds. "+
			"most_at_once counts the requests at one controller.", chassisSystems, chassisAnswer))
	}
	if f.closes {
		s.Idle = cfg.PacedInterval / idlePart
	}

	p := &pacedSweep{cfg: cfg, crew: cfg.crew(ctx)}
	defer p.crew.goHome()
	if err := p.start(r, f.rowOf(pacedName), s); err != nil {
		return err
	}
	if err := p.run(ctx, r); err != nil {
		return err
	}
	for _, h := range p.all { // a failure with a later fleet must not lose these
		cfg.say("%s: %.0f us a reading", h.row.Name, h.row.spread(figCPU).Median)
	}
	if !f.closes {
		return nil
	}

	floor := r.row(f.rowOf(floorName), "at full speed")
	err := measureFloor(p.crew, cfg, s, floor)
	r.compare(p.all[0].row, floor, figCPU)
	return err
}

// measureFloor reads some BMCs of a fleet with nothing but crypto/tls.
func measureFloor(w *crew, cfg SyncConfig, s setup, row *Row) (err error) {
	const window = 64 // about a batch of the paced sweep
	cfg.say("measuring %s", row.Name)
	s.BMCs = min(s.BMCs, floorBMCs)
	row.Nodes = s.BMCs
	if s.Port, err = freePort(); err != nil {
		return err
	}
	if _, err := w.hire(s); err != nil {
		return err
	}

	s.Kind = "tls"
	h, err := w.hire(s)
	if err != nil {
		return err
	}
	floor := byWorker(row, h, s.BMCs, window, 1)
	if _, err := floor.round(); err != nil { // fetches the tickets
		return err
	}
	return turns([]contender{floor}, cfg.Rounds, cfg.Progress)
}
