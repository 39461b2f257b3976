// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"maps"
	"slices"

	"ferrite/actors/internal/renewal"
	"ferrite/bmc"
	"ferrite/node"
)

// bootServers is node.Facts.BootServers.
func (f *Fleet) bootServers(n *node.Node) string {
	d := f.driver(n, "network")
	if d == nil || d.BootServers == nil {
		return ""
	}
	return d.BootServers(n)
}

// renewBootOptions points the DHCP options of this conductor's nodes at its boot servers, until ctx ends (S25). It follows the records
// and not an event, so it adds nothing to a takeover, and also finds what a rebalancing or a changed setting has left.
func (f *Fleet) renewBootOptions(ctx context.Context) {
	drivers := slices.Collect(maps.Values(f.cfg.Drivers))
	if !slices.ContainsFunc(drivers, func(d *bmc.Driver) bool { return d.BootServers != nil }) {
		return
	}

	renewal.Run(ctx, f.withStaleOptions, func(try context.Context, uuid string) {
		_, err := f.Do(try, uuid, node.Meta{Rank: node.RankBulk}, node.RenewBootOptions{})
		if err != nil && !f.running.draining.Load() {
			f.cfg.Logger.Warn("the DHCP options of a node were not renewed; this is tried again", "node", uuid, "error", err)
		}
	})
}

// withStaleOptions returns the nodes of this conductor whose options may name another. Like Ironic, it leaves out those in maintenance.
func (f *Fleet) withStaleOptions() (stale []*node.Node) {
	f.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		concerned := !n.Maintenance && n.NeedsBootOptions() && f.cfg.Wanted(n)
		if concerned && n.HasStaleOptions(f.bootServers(n)) {
			stale = append(stale, n)
		}
		return true
	})
	return stale
}
