// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"slices"
	"time"
)

const (
	pacedName = "ferrite, whole conductor, paced"

	pacedGoal     = 3      // times the CPU of an unpaced reading
	pacedGoalFrom = 50_000 // BMCs
	realGoal      = 1.15   // times the cost with bare nodes
)

// pacedSweep is conductors that run as they do in production: with their own schedule, the rate limits, health checks and notifications.
type pacedSweep struct {
	cfg  SyncConfig
	crew *crew
	all  []*helper // the second one, if any, has bare nodes beside the real ones of the first
	warm time.Time // when their logins and the work of their start are over
}

// startPaced starts the conductors, which warm up while other contenders take turns. The caller ends the crew, also after an error.
func startPaced(ctx context.Context, cfg SyncConfig, r *Report) (*pacedSweep, error) {
	p := &pacedSweep{cfg: cfg, crew: cfg.crew(ctx)}
	if !cfg.runs(partPaced) {
		return p, nil
	}
	for _, kind := range cfg.kinds(pacedName) {
		cfg.say("starting %s", kind.name)
		port, err := freePort()
		if err != nil {
			return p, err
		}
		s := setup{Kind: "sim", BMCs: cfg.BMCs, Port: port, Redfish: cfg.Redfish, Sessions: slots, Paced: true, Interval: cfg.PacedInterval}
		if _, err := p.crew.hire(s); err != nil {
			return p, err
		}
		h, err := p.crew.hireSettled(s, kind.Heft)
		if err != nil {
			return p, err
		}
		h.row = r.row(kind.name, fmt.Sprintf("every %s, for %s", cfg.PacedInterval, cfg.PacedFor))
		p.all = append(p.all, h)
	}
	p.warm = time.Now().Add(2 * cfg.PacedInterval)
	return p, nil
}

// measure divides all CPU of each conductor by its readings, and compares that with the rounds of an unpaced one.
func (p *pacedSweep) measure(ctx context.Context, r *Report, unpaced *Row) error {
	if len(p.all) == 0 {
		return nil
	}
	if err := p.cfg.wait(ctx, "warming up the paced sweep", time.Until(p.warm)); err != nil {
		return err
	}
	for _, do := range []string{"collect", "begin"} {
		for _, h := range p.all {
			if _, err := h.ask(request{Do: do}); err != nil {
				return err
			}
		}
	}
	if err := p.cfg.wait(ctx, "measuring the paced sweep", p.cfg.PacedFor); err != nil {
		return err
	}
	for _, h := range p.all {
		if err := p.note(r, h); err != nil {
			return fmt.Errorf("%s: %w", h.row.Name, err)
		}
	}
	p.crew.goHome()
	ours := p.all[0].row
	r.compare(ours, unpaced, figCPU)
	if p.cfg.hasPacedGoal() {
		r.goal("CPU of a reading, paced : unpaced", ratioOf(ours, unpaced, figCPU), pacedGoal)
	}
	r.compareWithBare(ours, "CPU of a paced reading")
	r.Notes = append(r.Notes, "A paced conductor has the default rate limits, health checks and embedded NATS server. Its machines count as checked "+
		"once before. It is measured after two intervals, while nothing else of the bench runs, and all CPU of its process is divided by its readings. "+
		"If no garbage collection falls into that time, its share of one is added, which gc_us_per_node shows.")
	return nil
}

// hasPacedGoal reports whether the run is one for which pacedGoal holds. In a small fleet, a reading carries the cost of an idle conductor.
func (c SyncConfig) hasPacedGoal() bool { return c.BMCs >= pacedGoalFrom && !c.Paced && !c.Redfish }

// note fills a conductor's row.
func (p *pacedSweep) note(r *Report, h *helper) error {
	a, err := h.ask(request{Do: "end"})
	if err != nil {
		return err
	}
	for i, figure := range pacedFigures {
		h.row.set(figure, a.Values[i])
	}
	ages, err := h.ask(request{Do: "ages"})
	if err != nil {
		return err
	}
	slices.Sort(ages.Values)
	h.row.set("age_max_s", percentile(ages.Values, 100))
	if unread := p.cfg.BMCs - len(ages.Values); unread > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("%s: %d BMCs were never read, so the figures include logins. The rate limits need a longer --paced-interval.", h.row.Name, unread))
	}
	return nil
}

// wait lets time pass, and shows how much is left.
func (p Progress) wait(ctx context.Context, what string, d time.Duration) error {
	if d > 0 {
		p.say("%s for %s", what, d.Round(100*time.Millisecond))
	}
	for end := time.Now().Add(d); time.Now().Before(end); {
		p.step(int((d - time.Until(end)).Milliseconds()), int(d.Milliseconds()))
		if err := pause(ctx, min(time.Second, time.Until(end))); err != nil {
			return err
		}
	}
	return nil
}
