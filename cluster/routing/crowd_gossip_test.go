// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/clustertest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
)

// Role is the log's leader as this member knows it: the first live member, until it is cut off.
func (s *sight) Role() (leader string, voter, leads bool) {
	s.c.mu.Lock()
	leader = s.c.leader
	s.c.mu.Unlock()
	return leader, true, false
}

func (c *crowd) at(name string) string { return "10.0.0." + strings.TrimPrefix(name, "c") + ":7946" }

// gossips makes a member's Views come from memberlist, by the follower: it freezes them, says that it is cut off,
// and gives up calls to members that are gone.
func (c *crowd) gossips(ctx context.Context, m *crowdMember, log *slog.Logger) {
	var peers []string
	for _, name := range c.names {
		peers = append(peers, c.at(name))
	}
	var err error
	if m.membership, err = cluster.Join(cluster.Config{Member: m.Member, Listen: c.at(m.Name), Peers: peers, Through: c.gossip.Listen, Logger: log}); err != nil {
		c.t.Fatal(err)
	}
	f := &Follower{
		Name: m.Name, Place: m.place, Membership: m.membership, Store: m.sight, Calls: m.hop.Router, Fleet: m.fleet, Logger: log, Active: m.fleet.Sweep().Len,
		Ours: func(v *cluster.View) *cluster.View { return v }, Moved: func(*cluster.View) {},
	}
	go func() { _ = f.Run(ctx) }()
}

// alarm makes the others declare a live member dead.
func (c *crowd) alarm(who string) {
	if c.gossip == nil {
		c.see(who, who)
		return
	}
	for _, name := range c.names {
		c.part(who, name, true)
	}
}

// part cuts the gossip and the calls between two members, or lets both through again.
func (c *crowd) part(a, b string, yes bool) {
	if a == b {
		return
	}
	for _, way := range [][2]string{{a, b}, {b, a}} {
		c.gossip.Cut(c.at(way[0]), c.at(way[1]), yes)
		c.net.Cut(c.ms[way[0]].Remote, c.ms[way[1]].Remote, yes)
	}
}

// weather injects a fault into a crowd that gossips; false = the caller should pick another action.
func (c *crowd) weather(who string, what int) bool {
	other := c.names[c.below(len(c.names))]
	switch what {
	case 4:
		c.alarm(who)
	case 5:
		c.part(who, other, true)
	case 6:
		c.gossip.Cut(c.at(who), c.at(other), true)
	case 7:
		c.gossip.Pause(c.at(who), true)
	case 8, 9:
		c.clear()
	case 10:
		c.mu.Lock()
		c.leader = other
		c.mu.Unlock()
	default:
		return false
	}
	return true
}

// clear ends what weather began.
func (c *crowd) clear() {
	for _, a := range c.names {
		c.gossip.Pause(c.at(a), false)
		for _, b := range c.names {
			c.part(a, b, false)
		}
	}
}

// calm lets everybody see everybody.
func (c *crowd) calm() {
	for _, name := range c.names {
		c.see(name, c.names...)
	}
	if c.gossip != nil {
		c.clear()
	}
}

// The same with Views that come from the gossip, over memberlist and the conductor's own loop: cuts of any direction, pauses,
// false alarms, deaths and restarts, with and without contact to the log (S1, S3-S7, S9-S12).
func TestTheCrowdKeepsTheLawByGossip(t *testing.T) {
	slow.Test(t, "it takes seconds of CPU")
	for seed := range uint64(slow.Size(3, 1)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				crowdLife(t, seed, slow.Size(300, 60), clustertest.NewGossip())
				time.Sleep(2 * time.Minute) // let the gossip's goroutines end
			})
		})
	}
}
