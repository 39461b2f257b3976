// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"runtime/debug"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/bmc"
	"ferrite/cluster/internal/reach"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// watchReach begins to compare the BMCs that this conductor reaches with those that its peers reach (S21).
func (c *Conductor) watchReach() {
	sweep := c.fleet.Sweep()
	cfg := reach.Config{
		Gossip:  c.membership,
		View:    c.placement.Newest,
		Call:    c.peers.Call,
		Reader:  c.bmcReader(),
		Failure: sweep.Failure,
		Owned:   sweep.Synced,
		Needed:  c.hasUniqueDrivers,
		Name:    c.nameOfNode,
		Missed:  sweep.NoteMissed,
		Refused: c.fleet.AddRefusal,
		Logger:  c.log,
	}
	c.spawn("reach", func(ctx context.Context) error { return c.bmcReach.Run(ctx, cfg) })
}

// nameOfNode returns a node's name, or its UUID if it has none.
func (c *core) nameOfNode(uuid string) string {
	if n, found := c.lateStore.Node(uuid); found && n.Name != "" {
		return n.Name
	}
	return uuid
}

func (c *Conductor) bmcReader() reach.Reader { return reach.Reader{Ping: c.pingBMC, Read: c.readBMC} }

// comparedNode returns a node and its power driver; nil = it is not asked. An address counts only after a login (A6).
func (c *Conductor) comparedNode(uuid string) (*node.Node, *bmc.Driver) {
	n, found := c.store.Node(uuid)
	if !found || !n.LoggedIn() || n.ConductorGroup != c.membership.Self().Group {
		return nil, nil
	}

	policy := c.fleet.Settings().Policy
	if policy.Off(n, "power") != "" {
		return nil, nil
	}
	return n, c.drivers[n.Interfaces["power"]]
}

func (c *Conductor) pingBMC(ctx context.Context, uuid string) error {
	n, d := c.comparedNode(uuid)
	if d == nil || d.Ping == nil {
		return errors.ErrUnsupported
	}
	return d.Ping(ctx, n)
}

func (c *Conductor) readBMC(ctx context.Context, uuid string) health.Contact {
	defer func() {
		if p := recover(); p != nil { // the answers of one BMC must not end each conductor that is asked
			c.log.Error("a compared reading has panicked", "node", uuid, "panic", p, "stack", string(debug.Stack()))
		}
	}()

	n, d := c.comparedNode(uuid)
	if d == nil {
		return health.Untried
	}
	return reach.ReadOnce(ctx, d, n)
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

func (c *core) reachMetrics(s scrape) {
	s.add("conductor_bmc_subnets_lost", "Subnets with BMCs that answer other conductors, but not this one.",
		float64(len(c.bmcReach.Report().Subnets)), nil)
}

func (c *Conductor) causeMetrics(s scrape) {
	failing, expiring := c.fleet.Sweep().Troubles()
	for cause, f := range health.Failures {
		s.add("conductor_bmc_failing_nodes", "Nodes whose last power reading has failed, by the cause.",
			float64(failing[cause]), prometheus.Labels{"cause": f.Name})
	}
	s.add("conductor_bmc_certificates_due", "Nodes whose BMC still answers, but needs a new certificate.",
		float64(expiring), nil)
}
