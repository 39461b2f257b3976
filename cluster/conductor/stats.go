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
	s := storeStats(c.store)
	c.addCounters(&s)
	return s
}

// storeStats returns the figures that the store has by itself.
func storeStats(store persistence.Store) Stats {
	s := Stats{ByPower: map[string]int{}, ByProvision: map[string]int{}}
	store.Nodes(nil, func(n *node.Node) bool {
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
	s.Commits = store.Stats().Commits
	return s
}

func (c *Conductor) addCounters(s *Stats) {
	f := c.fleet.Stats()
	s.Syncs, s.SyncFailures = f.Matches+f.Samples, f.Failures
	if c.publisher != nil {
		s.Published = c.publisher.Stats().Published
	}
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
func (c *core) figures(log *raftstore.Store) figures {
	f := figures{store: log.Stats(), base: storeStats(log)}
	f.cluster = clusterFigures{
		log: log.LogFigures(), unproven: log.Unproven(), members: len(c.parts().Gossip().Members), silence: time.Since(c.lateStore.LeaderContact()),
	}
	if cache := c.cfg.Direct.Cache; cache != nil {
		f.images = c.imageStats.get(cache.Stats) // the cache uses the disk under its lock
	}
	if s := c.serving.Load(); s != nil {
		s.addFigures(&f)
	}
	return f
}

// addFigures adds those of the parts that start last.
func (c *Conductor) addFigures(f *figures) {
	c.addCounters(&f.base)
	f.fleet, f.failures, f.twice = c.fleet.Stats(), c.fleet.SubnetFailures(), c.sharedBMCs.Count()
	f.nova, f.novaBacklog, f.bus = c.novaStats(), c.novaBacklog(), c.busStats()
	f.cluster.owned, f.cluster.follower, f.cluster.calls = c.fleet.Len(), c.follower.Stats(), c.hop.Calls()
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
