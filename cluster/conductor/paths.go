// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/cluster"
	"ferrite/cluster/internal/paths"
)

// watchPaths begins to probe the other members, and to take requests that come by a detour. serve answers those.
func (c *Conductor) watchPaths(serve func(context.Context, []byte) []byte) {
	members := c.store.Members
	detours := cluster.NewRouter(cluster.Detour{Carrier: members.Carrier(), Name: c.cfg.Name}, serve)
	c.began("detours", func(context.Context) error { return detours.Close() })
	channels := []paths.Channel{
		{Port: paths.Gossip, Address: func(m cluster.Member) string { return m.Gossip }, Probe: c.membership.Probe},
		{
			Port:    paths.Log,
			Address: func(m cluster.Member) string { return m.Raft },
			Probe:   func(ctx context.Context, m cluster.Member) error { return members.Probe(ctx, m.Name) },
		},
	}
	if c.nats != nil {
		channels = append(channels, paths.Channel{Port: paths.NATS, Address: func(m cluster.Member) string { return m.NATS }, Probe: c.probeRoute})
	}
	p := &paths.Prober{
		Name: c.cfg.Name, View: func() *cluster.View { return c.own(c.membership.View()) },
		Requests: c.router, Detours: detours, Others: channels, Logger: c.log,
	}
	c.paths.Store(p)
	c.spawn("paths", p.Run)
}

// probeRoute relies on the NATS servers, which keep their routes and probe them.
func (c *Conductor) probeRoute(_ context.Context, m cluster.Member) error {
	if !c.nats.HasRoute(m.Name) {
		return errors.New("no route")
	}
	return nil
}

// pathToUnseenLeader returns the path that keeps the log's leader out of this conductor's View; nil = it is in there.
// The prober cannot find that one, because it follows the View.
func (c *core) pathToUnseenLeader() *paths.Broken {
	leader := c.placement.UnseenLeader()
	if leader == "" {
		return nil
	}
	return &paths.Broken{From: c.cfg.Name, To: leader, Port: paths.Gossip, Address: "its gossip port", Unseen: true}
}

// broken returns all broken paths from this conductor.
func (c *core) broken() []paths.Broken {
	all := slices.Clone(c.paths.Load().Broken())
	if b := c.pathToUnseenLeader(); b != nil {
		all = append(all, *b)
	}
	return all
}

// brokenPaths implements raftstore.Net.Warnings.
func (c *core) brokenPaths() (warnings []string) {
	for _, b := range c.broken() {
		warnings = append(warnings, b.String())
	}
	return append(warnings, c.bmcReach.Report().Warnings(c.nameOfNode)...)
}

// pathMetrics sends the number of broken paths for each port.
func (c *core) pathMetrics(s scrape) {
	broken := map[paths.Port]float64{}
	for _, b := range c.broken() {
		broken[b.Port]++
	}
	for _, port := range paths.Ports {
		s.add("conductor_broken_paths", "Live conductors that do not answer this one at a port.", broken[port], prometheus.Labels{"port": string(port)})
	}
}
