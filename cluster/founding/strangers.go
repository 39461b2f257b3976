// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package founding

import (
	"context"
	"fmt"
	"time"

	"ferrite/cluster"
	"ferrite/internal/sched/ctxtime"
)

// RefuseDuplicate refuses a start under a name that another living conductor has. One that died a moment ago, and is not yet declared
// dead, does not count.
func (c *Candidate) RefuseDuplicate(starting context.Context, refuse context.CancelCauseFunc) {
	const sure = 12 * time.Second // longer than any profile takes to notice a death
	var first time.Time
	for {
		select {
		case <-starting.Done():
			return
		case at := <-c.Membership.Taken():
			switch {
			case first.IsZero():
				first = time.Now()
				c.Log.Warn("another conductor of this name is known to the others; if it is dead they will notice", "name", c.Name, "address", at)
			case time.Since(first) > sure:
				refuse(fmt.Errorf("a conductor named %q is alive at %s already: give this one another --name, or stop that one", c.Name, at))
				return
			}
		}
	}
}

// Tag is the part of a cluster's id that gossip carries.
func Tag(id string) string { return id[:min(8, len(id))] }

// Own leaves members of another cluster out of a View: with the same key they hear one another's gossip.
func (c *Candidate) Own(id string, v *cluster.View) *cluster.View {
	ours := make([]cluster.Member, 0, len(v.Members))
	for _, m := range v.Members {
		if m.Cluster == "" || m.Cluster == Tag(id) {
			ours = append(ours, m)
		} else if !c.warned.Swap(true) {
			c.Log.Warn("a conductor of another cluster gossips here, it gets nothing: give it an empty data folder to join this one, or another --join", "name", m.Name, "its_cluster", m.Cluster, "ours", Tag(id))
		}
	}
	return cluster.NewView(v.Seq, ours)
}

// CheckCluster refuses a data folder whose cluster id differs from that of a member. It gossips the id first, so that the other
// side logs the mistake too.
func (c *Candidate) CheckCluster(ctx context.Context, id, dir string) error {
	for _, other := range c.Membership.View().Members {
		if other.Name == c.Name || other.Cluster == "" || other.Cluster == Tag(id) {
			continue
		}
		if err := c.Membership.Update(func(m *cluster.Member) { m.Cluster = Tag(id) }); err != nil {
			c.Log.Debug("gossip", "error", err)
		}
		ctxtime.Sleep(ctx, time.Second)
		return fmt.Errorf("the data folder %s is of cluster %s, but conductor %s, which --join leads to, is of cluster %s: start with an empty folder to join that one, or with another --join", dir, Tag(id), other.Name, other.Cluster)
	}
	return nil
}
