// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/actors"
	"ferrite/actors/monitor/problems"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// HealthSettings is how the health of machines is checked and used.
type HealthSettings struct {
	Enabled  bool          `setting:"enable_health_monitoring"`
	Interval time.Duration `setting:"health_check_interval"`
	KeepOut  int           `setting:"allocation_keep_out_percent"`
}

func (s HealthSettings) on() bool { return s.Enabled && s.Interval > 0 }

// newBoard makes the board before the store is open, like all parts of the API.
func (c *core) newBoard() *problems.Board {
	settings := func() actors.Settings {
		if s := c.serving.Load(); s != nil {
			return s.fleet.Settings()
		}
		return c.cfg.Settings
	}
	return problems.NewBoard(&c.lateStore, problems.Config{
		Host:    c.cfg.Name,
		Enabled: func() bool { return c.cfg.Health.on() && settings().SyncInterval > 0 }, // the checks follow the power sync
		Watched: c.isWatched,
		Topic:   func() (string, string) { return settings().SubnetTopic, settings().EventFormat },
	})
}

// isWatched reports whether a node's owner has registered that it checks health. That depends on its settings.
func (c *core) isWatched(n *node.Node) bool {
	owner := c.registered.Find(c.placement.Owner(n))
	return owner != nil && owner.ChecksHealth
}

// watchHealth starts the checks of this conductor's machines.
func (c *Conductor) watchHealth(context.Context) error {
	if !c.cfg.Health.on() {
		return nil
	}
	w := &c.healthChecks
	w.Board, w.Interval, w.Pulses, w.Logger = c.board, max(c.cfg.Health.Interval, time.Second), c.fleet.Sweep().Pulses, c.log
	w.Visits, w.Place = &c.visits, c.placeOf
	w.Intruders = c.sharedBMCs.Intruders
	w.MissingPort = c.sharedBMCs.MissingPort
	w.ListsConsoles = func() bool { return true }
	w.Examiner = func(n *node.Node) bmc.Examiner {
		if d := c.drivers[n.Interfaces["power"]]; d != nil {
			return d.Examiner
		}
		return nil
	}
	c.spawn("health checks", w.Run)
	return nil
}

// keptOut returns the nodes that allocations must not get.
func (c *Conductor) keptOut() map[string]bool {
	if c.cfg.Health.KeepOut == 0 {
		return nil
	}
	return c.board.KeptOut(c.cfg.Health.KeepOut)
}

// healthMetrics counts all nodes as unknown while the checks are off.
func (c *Conductor) healthMetrics(out scrape) {
	nodes, unheeded := c.board.Count()
	for _, state := range health.States {
		out.add("conductor_nodes_health", "Nodes by their health"+everywhere, float64(nodes[state]), prometheus.Labels{"health": state})
	}
	for _, severity := range []string{node.HealthWarning, node.HealthCritical} {
		out.add("conductor_nodes_unacknowledged", "Nodes by the worst of their problems that nobody has acknowledged"+everywhere, float64(unheeded[severity]),
			prometheus.Labels{"severity": severity})
	}
	w := &c.healthChecks
	for reading, count := range map[string]uint64{"event_log": w.LogReads.Load(), "parts": w.PartReads.Load()} {
		out.add("conductor_health_readings_total", "Readings by the health checks.", float64(count), prometheus.Labels{"reading": reading})
	}
	out.add("conductor_health_failures_total", "Readings by the health checks that have failed.", float64(w.Failures.Load()), nil)
	late, longest := c.visits.Lag()
	out.add("conductor_health_late_nodes", "Nodes of this conductor whose health check has been due for over an interval.", float64(late), nil)
	out.add("conductor_health_lag_seconds", "How long the oldest health check that has not begun has been due.", longest.Seconds(), nil)
}
