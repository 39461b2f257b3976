// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"

	"ferrite/conductor/internal/reach"
	"ferrite/node"
)

// watchReach begins to compare the BMCs that this conductor reaches with those that its peers reach (S21).
func (c *Conductor) watchReach() {
	sweep := c.fleet.Sweep()
	cfg := reach.Config{
		Gossip: c.membership,
		View:   c.placement.Newest,
		Call:   c.peers.Call,
		Ping:   c.pingBMC,
		Silent: sweep.Silent,
		Owned:  sweep.Synced,
		Needed: c.hasUniqueDrivers,
		Logger: c.log,
	}
	c.spawn("reach", func(ctx context.Context) error { return c.bmcReach.Run(ctx, cfg) })
}

// pingBMC implements reach.Ping. An address counts only after a login there (A6).
func (c *Conductor) pingBMC(ctx context.Context, uuid string) error {
	n, found := c.store.Node(uuid)
	if !found || !n.LoggedIn() || n.ConductorGroup != c.membership.Self().Group {
		return errors.ErrUnsupported
	}

	policy := c.fleet.Settings().Policy
	d := c.drivers[n.Interfaces["power"]]
	if d == nil || d.Ping == nil || policy.Off(n, "power") != "" {
		return errors.ErrUnsupported
	}
	return d.Ping(ctx, n)
}

// hasUniqueDrivers reports whether some node has its drivers here, and at no other conductor that takes nodes.
func (c *Conductor) hasUniqueDrivers() (unique bool) {
	if c.placement.View().DriversDiffer() {
		c.store.Nodes(nil, func(n *node.Node) bool {
			unique = c.placement.OnlyHere(n)
			return !unique
		})
	}
	return unique
}

func (c *Conductor) reachMetrics(s scrape) {
	s.add("conductor_bmc_subnets_lost", "Subnets with BMCs that answer other conductors, but not this one.",
		float64(len(c.bmcReach.Report().Subnets)), nil)
}
