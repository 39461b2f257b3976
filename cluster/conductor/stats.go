// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"time"

	"ferrite/actors"
	"ferrite/cluster/routing"
	imagecache "ferrite/deploy/image"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/notify/nova"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
)

// Stats are a conductor's figures for the demo's status line and for benches.
type Stats struct {
	Nodes        int
	ByPower      map[string]int // "power on", "power off", "error", "unknown"
	ByProvision  map[string]int
	Guarded      int    // nodes whose BMC has work that has outlived its flow
	CleanUps     int    // nodes with an open clean-up that no flow will do
	Syncs        uint64 // answered readings of the power sweep since start
	SyncFailures uint64
	Published    uint64 // notifications confirmed by NATS
	Commits      uint64 // log entries applied
}

// Stats counts the nodes and reads the counters.
func (c *Conductor) Stats() Stats {
	s := Stats{ByPower: map[string]int{}, ByProvision: map[string]int{}}
	c.store.Nodes(nil, func(n *node.Node) bool {
		s.Nodes++
		p := cmp.Or(string(n.PowerState), "unknown")
		s.ByPower[p]++
		s.ByProvision[string(n.ProvisionState)]++
		if n.Maintenance && n.Guarded() != "" {
			s.Guarded++
		}
		if n.OpenCleanUp != nil && !n.InFlow() {
			s.CleanUps++
		}
		return true
	})
	s.Commits = c.store.Stats().Commits
	if c.stage.Load() < serving {
		return s
	}
	f := c.fleet.Stats()
	s.Syncs, s.SyncFailures = f.Matches+f.Samples, f.Failures
	if c.publisher != nil {
		s.Published = c.publisher.Stats().Published
	}
	return s
}

// figures is one consistent snapshot of all counters, for the metrics.
type figures struct {
	fleet actors.Stats
	store persistence.Stats
	base  Stats
	nova  nova.Stats
	bus   notify.Stats
	twice int // nodes behind a BMC that another node has too

	failures    int // subnet outages that this conductor reports for the cluster
	novaBacklog int // nodes

	cluster clusterFigures
	images  imagecache.Stats
}

// figures takes the snapshot. Parts that have not started count as zero.
func (c *Conductor) figures() figures {
	f := figures{store: c.store.Stats(), base: c.Stats(), cluster: c.clusterFigures()}
	if cache := c.cfg.Direct.Cache; cache != nil {
		f.images = c.imageStats.get(cache.Stats) // the cache uses the disk under its lock
	}
	if c.stage.Load() == serving {
		f.fleet, f.failures, f.nova, f.bus = c.fleet.Stats(), c.fleet.SubnetFailures(), c.novaStats(), c.busStats()
		f.novaBacklog = c.novaBacklog()
		f.twice = c.sharedBMCs.Count()
	}
	return f
}

// clusterFigures are what a conductor among several counts.
type clusterFigures struct {
	log      raftstore.LogFigures
	members  int
	follower routing.Stats
	calls    routing.Calls
	owned    int
	silence  time.Duration // of the log's leader
	unproven time.Duration // see raftstore.Store.Unproven
}

func (c *Conductor) clusterFigures() clusterFigures {
	f := clusterFigures{members: len(c.parts().Gossip().Members), silence: time.Since(c.shelf.LeaderContact())}
	if s, ok := c.store.(*raftstore.Store); ok {
		f.log, f.unproven = s.LogFigures(), s.Unproven()
	}
	if c.stage.Load() == serving {
		f.owned = c.fleet.Len()
		f.follower = c.follower.Stats()
		f.calls = c.hop.Calls()
	}
	return f
}
