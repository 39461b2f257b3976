// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"ferrite/node"
)

// sweptFleet is the nodes of one hardware type in one conductor.
type sweptFleet struct {
	driver string
	at     *helper
	row    *Row
}

// syncMixed compares the age of the power states in a fleet of both protocols with that in a fleet of one.
func syncMixed(ctx context.Context, cfg SyncConfig) (*Report, error) {
	r := newReport("sync-mixed", cfg.BMCs, cfg.Rounds)
	r.Notes = append(r.Notes, fmt.Sprintf("Three conductors sweep side by side every %s: one has the IPMI nodes, one as many Redfish nodes, and one has both.", cfg.Interval))
	w := &crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}
	defer w.goHome()
	cfg.say("starting three conductors")
	fleets, err := mixedFleets(w, cfg, r)
	if err != nil {
		return nil, err
	}
	if err := pause(ctx, 2*cfg.Interval); err != nil { // logins
		return nil, err
	}
	for round := range cfg.Rounds {
		if err := pause(ctx, cfg.Interval); err != nil {
			return nil, err
		}
		for _, f := range fleets {
			a, err := f.at.ask(request{Do: "ages of", To: f.driver})
			if err != nil {
				return nil, err
			}
			slices.Sort(a.Values)
			f.row.add("age_p50_s", percentile(a.Values, 50))
			f.row.add("age_p99_s", percentile(a.Values, 99))
			f.row.add("never_read", float64(a.Lost))
		}
		cfg.step(round+1, cfg.Rounds)
	}
	r.compare(fleets[2].row, fleets[0].row, "age_p99_s")
	r.compare(fleets[3].row, fleets[1].row, "age_p99_s")
	r.sum()
	return r, nil
}

// mixedFleets returns IPMI alone, Redfish alone, and both halves of the mixed fleet.
func mixedFleets(w *crew, cfg SyncConfig, r *Report) (fleets []sweptFleet, _ error) {
	var alone []setup
	for _, cfg.Redfish = range []bool{false, true} {
		port, err := freePort()
		if err != nil {
			return nil, err
		}
		if _, err := w.hire(setup{Kind: "sim", BMCs: 2 * cfg.BMCs, Port: port, Redfish: cfg.Redfish, Sessions: slots}); err != nil {
			return nil, err
		}
		s := setup{Kind: "conductor", BMCs: cfg.BMCs, Port: port, Redfish: cfg.Redfish, Interval: cfg.Interval, Paced: cfg.Paced}
		h, err := w.hire(s)
		if err != nil {
			return nil, err
		}
		alone, fleets = append(alone, s), append(fleets, sweptFleet{s.hardwareType(), h, r.row(s.hardwareType()+" alone", "")})
	}
	both, err := w.hire(alone[0])
	if err != nil {
		return nil, err
	}
	for _, s := range alone {
		fleets = append(fleets, sweptFleet{s.hardwareType(), both, r.row(s.hardwareType()+" in a mixed fleet", "")})
	}
	_, err = both.ask(request{Do: "add redfish", N: alone[1].Port})
	return fleets, err
}

// agesOf returns the age of each node's power state. A node that was never read counts as Lost, with its own age.
func (w *conductorWorker) agesOf(driver string) (a reply) {
	var nodes []*node.Node
	w.c.Store().Nodes(nil, func(n *node.Node) bool {
		if n.Driver == driver {
			nodes = append(nodes, n)
		}
		return true
	})
	for _, n := range nodes {
		at := w.c.Fleet().Sweep().ConfirmedAt(n.UUID)
		if at.IsZero() {
			at = n.CreatedAt
			a.Lost++
		}
		a.Values = append(a.Values, time.Since(at).Seconds())
	}
	return a
}
