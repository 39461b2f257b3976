// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"slices"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/internal/sched/ctxtime"
)

// takers reports whether a View has others that take the nodes of a member.
func takers(v *cluster.View, name string) bool {
	self, ok := v.Find(name)
	return !ok || slices.ContainsFunc(v.Members, func(m cluster.Member) bool { return m.Name != name && m.Takes(self.Group) })
}

// handOver gives every node to the others before this conductor stops: it accepts no new nodes, running operations finish here, and
// another one leads the log.
func (c *Conductor) handOver(ctx context.Context) {
	if c.membership == nil || len(c.membership.View().Members) < 2 {
		return
	}
	if err := c.membership.SetDraining(true); err != nil {
		c.log.Warn("the others do not know that this conductor ends", "error", err)
	}
	for began := time.Now(); ctx.Err() == nil; ctxtime.Sleep(ctx, 20*time.Millisecond) {
		v := c.placement.View()
		if m, ok := v.Find(c.cfg.Name); (!ok || m.Draining) && c.fleet.Len() == 0 {
			c.log.Info("all nodes are handed over", "took", time.Since(began).Round(time.Millisecond))
			break
		}
		if !takers(v, c.cfg.Name) {
			c.log.Warn("no other conductor of this group takes the nodes: they wait for the next one")
			break
		}
		if time.Since(c.store.LeaderContact()) > routing.FreezeAfter { // no member could take over, and the frozen View would not show it
			c.log.Warn("no contact to the leader of the log: the nodes go to the others once there is one")
			break
		}
		if c.cfg.DrainTimeout > 0 && time.Since(began) > c.cfg.DrainTimeout/2 {
			c.log.Warn("operations still run: they continue on the conductors that take their nodes", "nodes", c.fleet.Len())
			break
		}
	}
	hand := c.store.Members.HandOver
	if !slices.ContainsFunc(c.membership.View().Members, func(m cluster.Member) bool { return m.Name != c.cfg.Name && !m.Draining }) {
		hand = func(context.Context) error { return c.store.Members.Yield() } // a member that is also stopping gets no vote
	}
	if err := hand(ctx); err != nil {
		c.log.Info("no other conductor leads the log yet", "error", err)
	}
}
