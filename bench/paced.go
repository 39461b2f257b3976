// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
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
	all  []*pacedConductor // ours is the first; others have bare nodes beside its real ones, or are of another release
	warm time.Time         // when their logins and the work of their start are over
}

// pacedConductor is a conductor with a simulator of its own.
type pacedConductor struct {
	*helper
	setup  setup
	bmcs   *helper
	before reply // what the BMCs had counted when the measurement began

	earlierLogins int // during the filling
	unread        int // BMCs, at the end
}

const pacedMethod = "A paced conductor has the default rate limits, health checks and embedded NATS server. Its machines count as checked " +
	"once before. It is measured after two intervals or more, while only paced conductors run, and all CPU of its process is divided by its readings. " +
	"If no garbage collection falls into that time, its share of one is added, which gc_us_per_node shows."

func (c SyncConfig) pacedSetup() setup {
	return setup{Kind: "sim", BMCs: c.BMCs, Redfish: c.Redfish, Sessions: slots, Paced: true, Interval: c.PacedInterval, RateFactor: c.RateFactor}
}

// besideName returns the name of the other release's row for one of ours.
func (c SyncConfig) besideName(ours string) string {
	return "release " + filepath.Base(c.Beside) + strings.TrimPrefix(ours, us)
}

// startPaced starts the conductors, which warm up while other contenders take turns. The caller ends the crew, also after an error.
func startPaced(ctx context.Context, cfg SyncConfig, r *Report) (*pacedSweep, error) {
	p := &pacedSweep{cfg: cfg, crew: cfg.crew(ctx)}
	if !cfg.runs(partPaced) {
		return p, nil
	}
	return p, p.start(r, pacedName, cfg.pacedSetup())
}

// start starts our conductor, and those that it is compared with.
func (p *pacedSweep) start(r *Report, name string, bmcs setup) error {
	for _, k := range p.cfg.kinds(name) {
		if err := p.add(r, k, bmcs, ""); err != nil {
			return err
		}
	}
	if p.cfg.Beside != "" {
		if err := p.add(r, kind{p.cfg.besideName(name), p.cfg.Heft}, bmcs, p.cfg.Beside); err != nil {
			return err
		}
	}

	if bmcs.Redfish {
		if err := p.each(p.restart); err != nil {
			return err
		}
	}
	p.warm = time.Now().Add(2 * p.cfg.PacedInterval)
	return nil
}

// add starts a conductor and its BMCs. With Redfish it does not sweep yet, because on a busy host the handshakes would starve the filling.
func (p *pacedSweep) add(r *Report, k kind, s setup, binary string) (err error) {
	p.cfg.say("starting %s", k.name)
	if s.Port, err = freePort(); err != nil {
		return err
	}
	bmcs, err := p.crew.hire(s)
	if err != nil {
		return err
	}

	s.Binary = binary
	if s.Redfish {
		s.Interval = 0
	}
	if s.Dir, err = os.MkdirTemp(p.cfg.Dir, "conductor"); err != nil {
		return err
	}
	h, err := p.crew.hireSettled(s, k.Heft)
	if err != nil {
		return err
	}
	h.row = r.row(k.name, fmt.Sprintf("every %s, for %s", p.cfg.PacedInterval, p.cfg.PacedFor))
	p.all = append(p.all, &pacedConductor{helper: h, setup: s, bmcs: bmcs})
	return nil
}

// restart lets a filled conductor sweep, from a start without sessions.
func (p *pacedSweep) restart(h *pacedConductor) error {
	h.fire()
	counts, err := h.bmcs.ask(request{})
	if err != nil {
		return err
	}
	h.earlierLogins = counts.Count

	h.setup.Interval = p.cfg.PacedInterval
	again, err := p.crew.hireSettled(h.setup, Heft{})
	if err != nil {
		return err
	}
	again.row = h.row
	h.helper = again
	return nil
}

// measure runs the conductors, and compares ours with the rounds of an unpaced one.
func (p *pacedSweep) measure(ctx context.Context, r *Report, unpaced *Row) error {
	if len(p.all) == 0 {
		return nil
	}
	if err := p.run(ctx, r); err != nil {
		return err
	}

	ours := p.all[0].row
	r.compare(ours, unpaced, figCPU)
	if p.cfg.hasPacedGoal() {
		r.goal("CPU of a reading, paced : unpaced", ratioOf(ours, unpaced, figCPU), pacedGoal)
	}
	r.Notes = append(r.Notes, pacedMethod)
	if p.cfg.RateFactor > 1 {
		raised := p.cfg.pacedSetup().ipmiConfig()
		r.Notes = append(r.Notes, fmt.Sprintf("In this run the rate limits are raised: ipmi.rate is %g, ipmi.subnet_rate %g and ipmi.handshake_rate %g.",
			raised.Rate, raised.SubnetRate, raised.Handshakes))
	}
	return nil
}

// run divides all CPU of each conductor by its readings, and ends them. They run at the same time, so other work disturbs them alike.
func (p *pacedSweep) run(ctx context.Context, r *Report) error {
	if err := p.warmUp(ctx); err != nil {
		return err
	}
	if err := p.each((*pacedConductor).collect, (*pacedConductor).begin); err != nil {
		return err
	}
	if err := p.cfg.wait(ctx, "measuring the paced sweep", p.cfg.PacedFor); err != nil {
		return err
	}
	note := func(h *pacedConductor) error { return p.note(r, h) }
	if err := p.each(note, (*pacedConductor).noteMemory); err != nil {
		return err
	}
	p.crew.goHome()

	ours := p.all[0].row
	r.compareWithBare(ours, "CPU of a paced reading")
	r.compare(ours, r.find(p.cfg.besideName(ours.Name)), figCPU)
	if h := p.all[0]; !h.setup.Chassis { // those are limited by their controllers
		r.Capacities = append(r.Capacities, h.capacity(p.cfg.Heft))
	}
	return nil
}

// capacity extrapolates what the conductor has measured.
func (h *pacedConductor) capacity(heft Heft) Capacity {
	costs := sweepCosts{reading: h.row.spread(figCPU).Median, node: float64(*h.row.RSS) / float64(h.setup.BMCs), real: heft.Real}
	c := capacity(h.setup, costs, thisHost())
	c.Of = h.row.Name

	fresh := h.row.spread("age_max_s").Max <= h.setup.Interval.Seconds()
	c.Kept = fresh && h.unread == 0 && h.row.spread("reads_failed").Max == 0
	return c
}

// warmUp lasts two intervals. If a conductor has not read all its BMCs by then, it lasts up to four more, so that no login is measured.
func (p *pacedSweep) warmUp(ctx context.Context) error {
	const what = "warming up the paced sweep"
	if err := p.cfg.wait(ctx, what, time.Until(p.warm)); err != nil {
		return err
	}

	for extra := range 4 {
		done := true
		for _, h := range p.all {
			ages, err := h.ask(request{Do: "ages"})
			if err != nil {
				return err
			}
			unread := h.setup.sound() - len(ages.Values)
			if extra == 0 {
				h.row.set("unread_after_2_intervals", float64(unread))
			}
			done = done && unread == 0
		}
		if done {
			return nil
		}
		if err := p.cfg.wait(ctx, what, p.cfg.PacedInterval); err != nil {
			return err
		}
	}
	return nil
}

// each takes all conductors through one step after the other.
func (p *pacedSweep) each(steps ...func(*pacedConductor) error) error {
	for _, step := range steps {
		for _, h := range p.all {
			if err := step(h); err != nil {
				return fmt.Errorf("%s: %w", h.row.Name, err)
			}
		}
	}
	return nil
}

func (h *pacedConductor) collect() error {
	_, err := h.ask(request{Do: "collect"})
	return err
}

func (h *pacedConductor) begin() (err error) {
	if _, err := h.ask(request{Do: "begin"}); err != nil {
		return err
	}
	h.before, err = h.traffic()
	return err
}

// traffic returns the counts of the BMCs, with the conductor's readings as Writes.
func (h *pacedConductor) traffic() (reply, error) {
	own, err := h.ask(request{Do: "cpu"})
	if err != nil {
		return reply{}, err
	}
	counts, err := h.bmcs.ask(request{})
	counts.Writes = own.Writes
	return counts, err
}

// noteTraffic adds what Redfish BMCs have got.
func (h *pacedConductor) noteTraffic() error {
	now, err := h.traffic()
	if err != nil {
		return err
	}
	readings := float64(max(1, now.Writes-h.before.Writes))
	h.row.set("requests_per_reading", float64(now.Seen-h.before.Seen)/readings)
	h.row.set("connections_per_reading", float64(now.Conns-h.before.Conns)/readings)
	h.row.set("logins", float64(now.Count-h.earlierLogins))
	if h.setup.Chassis {
		h.row.set("most_at_once", float64(now.AtOnce))
	}
	return nil
}

func (h *pacedConductor) noteMemory() error {
	m, err := h.ask(request{Do: "grown"})
	h.row.RSS = &m.RSS
	return err
}

// hasPacedGoal reports whether the run is one for which pacedGoal holds. In a small fleet, a reading carries the cost of an idle conductor.
func (c SyncConfig) hasPacedGoal() bool { return c.BMCs >= pacedGoalFrom && !c.Paced && !c.Redfish }

// note fills a conductor's row.
func (p *pacedSweep) note(r *Report, h *pacedConductor) error {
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
	h.unread = h.setup.sound() - len(ages.Values)
	if h.unread > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("%s: %d BMCs were never read, so the figures include logins. The rate limits need a longer --paced-interval.", h.row.Name, h.unread))
	}
	if p.cfg.Redfish {
		return h.noteTraffic()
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
