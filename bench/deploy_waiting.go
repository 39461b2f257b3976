// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"ferrite/client"
	"ferrite/node"
)

// DeployWaiting measures what agents cost that only send heartbeats.
func DeployWaiting(ctx context.Context, cfg DeployConfig) (*Report, error) {
	s := &installation{ctx: ctx, cfg: cfg, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}}
	defer s.close()
	if err := s.begin(s.startAlone, 0); err != nil {
		return nil, err
	}
	cfg.say("measuring the conductor without agents for %s", cfg.For/4)
	idle, err := s.idleCPU()
	if err != nil {
		return nil, err
	}
	cfg.say("booting %d agents", cfg.BMCs)
	if err := s.holdAll(); err != nil {
		return nil, err
	}
	r := newReport("deploy-waiting", cfg.BMCs, cfg.Rounds)
	r.Notes = append(r.Notes, fmt.Sprintf("All nodes are in clean hold, and their agents send heartbeats at the real pace. A round lasts %s. "+
		"The CPU is the whole conductor's, in percent of a core, with the power sync at one reading an hour. "+
		"Idle is the same conductor with the same nodes before the agents boot: %.2f %%.", cfg.For, idle))
	row := r.row("ferrite, waiting agents", "")
	for i := range cfg.Rounds {
		cfg.say("round %d of %d: waiting for %s", i+1, cfg.Rounds, cfg.For)
		if err := s.observe(row, idle); err != nil {
			return nil, err
		}
	}
	r.sum()
	r.Charts = []Chart{{
		Name: "waiting", Title: fmt.Sprintf("%d waiting agents", cfg.BMCs), X: "seconds", Y: "CPU of the conductor, % of a core", Curves: s.curves,
	}}
	return r, nil
}

func (s *installation) holdAll() error {
	hold := map[string]any{"clean_steps": []any{map[string]any{"interface": "deploy", "step": "hold"}}}
	ctx, cancel := context.WithTimeout(s.ctx, longest)
	defer cancel()
	return s.each(func(i int) error {
		err := s.turn(i, "manage", node.Manageable)
		if err == nil {
			err = s.api.SetProvisionWith(ctx, ident(i), "clean", hold)
		}
		for ; err == nil; err = pause(ctx, 5*lookEvery) {
			switch n, err := s.api.GetNode(ctx, ident(i)); {
			case err != nil || n.ProvisionState == node.CleanHold:
				return err
			case n.ProvisionState == node.CleanFailed:
				return fmt.Errorf("its agent did not come up: %s", n.LastError)
			}
		}
		return err
	})
}

// idleCPU returns the conductor's CPU in percent of a core. It is the median sample, so that the aftermath of enrolment does not count.
func (s *installation) idleCPU() (float64, error) {
	cpu, _, err := s.used()
	if err := cmp.Or(err, s.chartCPU(cpu, s.cfg.For/4)); err != nil {
		return 0, err
	}
	samples := slices.Sorted(slices.Values(s.curves[0].Y))
	s.curves = nil
	return percentile(samples, 50), nil
}

func (s *installation) observe(row *Row, idle float64) error {
	before, errYard := s.yard.ask(request{})
	cpu, commits, err := s.used()
	began := time.Now()
	if err := cmp.Or(err, errYard, s.chartCPU(cpu, s.cfg.For)); err != nil {
		return err
	}
	cpuNow, commitsNow, err := s.used()
	seconds := time.Since(began).Seconds()
	after, errYard := s.yard.ask(request{})
	percent := (cpuNow - cpu) / seconds / 1e4
	row.add("cpu_percent", percent)
	row.add("cpu_percent_above_idle", percent-idle)
	row.add("heartbeats", float64(after.Seen-before.Seen))
	row.add("log_entries", commitsNow-commits)
	return cmp.Or(err, errYard)
}

// chartCPU samples the conductor's CPU time, which starts at cpu.
func (s *installation) chartCPU(cpu float64, length time.Duration) error {
	const samples = 18
	c, began, last := s.nextCurve(), time.Now(), 0.0
	for range samples {
		if err := pause(s.ctx, length/samples); err != nil {
			return err
		}
		a, err := s.at.ask(request{Do: "cpu"})
		if err != nil {
			return err
		}
		now := time.Since(began).Seconds()
		c.X, c.Y = append(c.X, now), append(c.Y, (a.Sample.CPU-cpu)/(now-last)/1e4)
		cpu, last = a.Sample.CPU, now
	}
	s.curves = append(s.curves, c)
	return nil
}

const figToActive = "seconds_to_last_active"

// DeployFastTrack takes fleets from manageable through inspection and cleaning to active, in turns with agents that wait between the
// flows and agents that are booted for each.
func DeployFastTrack(ctx context.Context, cfg DeployConfig) (*Report, error) {
	r := newReport("deploy-fast-track", cfg.BMCs, cfg.Rounds)
	r.Notes = append(r.Notes, fmt.Sprintf("Two conductors with machines of their own take turns. Each machine begins manageable and off, and is inspected, "+
		"cleaned and installed. A boot takes %s, an agent's step no time, and agents pause as real ones do. The boots include that of the instance.", cfg.Boot))
	rows := []*Row{r.row("ferrite, fast track", ""), r.row("ferrite, a boot for each flow", "")}
	var sites []*installation
	for _, fast := range []bool{true, false} {
		s := &installation{ctx: ctx, cfg: cfg, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}}
		defer s.close()
		if err := s.begin(func(c setup) (string, error) { c.Fast = fast; return s.startAlone(c) }, 0); err != nil {
			return nil, err
		}
		sites = append(sites, s)
	}
	for round := range cfg.Rounds {
		for i, s := range sites {
			cfg.say("round %d of %d: %s", round+1, cfg.Rounds, rows[i].Name)
			if err := s.lifeRound(rows[i]); err != nil {
				return nil, fmt.Errorf("%s: %w", rows[i].Name, err)
			}
		}
	}
	r.sum()
	r.goal("time to the last active machine, fast track : without", ratioOf(rows[0], rows[1], figToActive), 0.5)
	return r, nil
}

// lifeRound inspects, cleans and installs all machines at once. It begins and ends with available nodes whose machines are off.
func (s *installation) lifeRound(row *Row) error {
	cleans := func(i int, on bool) error {
		_, err := s.api.Patch(s.ctx, ident(i), client.Op{Op: "add", Path: "/automated_clean", Value: on}, client.Op{Op: "add", Path: "/inspect_interface", Value: "agent"})
		return err
	}
	err := s.each(func(i int) error { return cmp.Or(s.turn(i, "manage", node.Manageable), cleans(i, true), s.setImage(i)) })
	before, errYard := s.yard.ask(request{Do: "boots"})
	cpu, commits, errUsed := s.used()
	if err := cmp.Or(err, errYard, errUsed); err != nil {
		return err
	}
	start := time.Now()
	for _, verb := range []string{"inspect", "provide", "active"} {
		if err := s.each(func(i int) error { return s.api.SetProvision(s.ctx, ident(i), verb) }); err != nil {
			return err
		}
		if err := s.each(func(i int) error { _, err := s.api.WaitProvision(s.ctx, ident(i), node.VerbEnd(verb)); return err }); err != nil {
			return err
		}
	}
	row.add(figToActive, time.Since(start).Seconds())
	after, errYard := s.yard.ask(request{Do: "boots"})
	cpuNow, commitsNow, errUsed := s.used()
	machines := float64(s.cfg.BMCs)
	row.add("boots_per_machine", float64(after.Count-before.Count)/machines)
	row.add("commits_per_machine", (commitsNow-commits)/machines)
	row.add("cpu_ms_per_machine", (cpuNow-cpu)/1e3/machines)
	return cmp.Or(errYard, errUsed, s.each(func(i int) error { return cleans(i, false) }), s.undeploy())
}
