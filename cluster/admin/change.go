// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"ferrite/cluster"
	"ferrite/httpapi"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
	"ferrite/persistence/raftstore"
)

// SetState makes this conductor take nodes, keep what it has, or give everything away.
func (c Conductor) SetState(ctx context.Context, state string) error {
	conflict := func(format string, args ...any) error {
		return &node.Error{Op: "cluster", Kind: node.Conflict, Text: fmt.Sprintf(format, args...)}
	}
	switch {
	case c.Membership == nil:
		return conflict("Conductor %s is alone: nobody could take its nodes. Start it and others with --gossip-listen and --join.", c.Name)
	case c.Stopping:
		return conflict("Conductor %s is ending: it hands its nodes over already.", c.Name)
	}
	self := c.Membership.Self()
	if state == httpapi.StateCordoned && self.Draining {
		return conflict("Conductor %s is draining, so it takes nothing new already. Uncordon it first if it is to keep nodes.", c.Name)
	}
	if state == httpapi.StateDraining {
		var takers []string
		for _, m := range c.Membership.View().Members {
			if m.Name != self.Name && m.Group == self.Group && !m.Draining && !m.Cordoned && !m.Cut {
				takers = append(takers, m.Name)
			}
		}
		if len(takers) == 0 {
			return conflict("No other conductor takes nodes of conductor_group %q: no conductor would manage those of %s. Start or uncordon another one first; nothing was changed.", self.Group, c.Name)
		}
		if why := c.irreplaceable(); why != "" {
			return conflict("%s", why)
		}
		if c.allBehind(ctx, takers) {
			return conflict("Only %s could take the nodes of %s, but must catch up with the log first: see \"ferrite cluster wait\". Nothing was changed.", prose.And(takers), c.Name)
		}
	}
	kept := ""
	if state == httpapi.StateCordoned {
		if kept = self.Kept; !self.Cordoned {
			kept = c.Placement.View().Hold(self.Name, uint64(c.Store.Applied()))
		}
	}
	err := c.Membership.Update(func(m *cluster.Member) {
		m.Draining, m.Cordoned, m.Kept = state == httpapi.StateDraining, state == httpapi.StateCordoned, kept
		m.Aside = false // the state is the operator's now
	})
	if err != nil {
		return &node.Error{Op: "cluster", Kind: node.Unavailable, Err: err, Text: "The other conductors may not have heard of it: " + err.Error() + ". Try again."}
	}
	c.Log.Info("this conductor is "+state+" from now on", "nodes", c.Fleet.Len())
	if log, ok := c.Store.(*raftstore.Store); ok && state == httpapi.StateDraining {
		if err := log.Members.Yield(); err != nil {
			c.Log.Debug("no other conductor leads the log yet", "error", err)
		}
	}
	return nil
}

// allBehind reports whether each of these members is behind the log.
func (c Conductor) allBehind(ctx context.Context, names []string) bool {
	log, ok := c.Store.(*raftstore.Store)
	if !ok {
		return false
	}
	behind := 0
	for _, m := range log.Members.List(ctx) {
		if m.Behind && slices.Contains(names, m.Name) {
			behind++
		}
	}
	return behind == len(names)
}

// Evict takes a member that is gone out of the log and off the list of conductors. A member that is on the list only, because an
// earlier eviction stopped half-way, is taken off it.
func (c Conductor) Evict(ctx context.Context, name string) error {
	log, ok := c.Store.(*raftstore.Store)
	if !ok || c.Membership == nil {
		return &node.Error{Op: "evict", Kind: node.Conflict, Text: "Conductor " + c.Name + " is alone: there is nobody to evict."}
	}
	err := log.Members.Evict(ctx, name)
	if err == nil {
		c.Log.Warn("a conductor is evicted: if it is started again it comes back as a new member", "name", name)
		_, err = c.forget(ctx, name)
		return err
	}
	if errors.Is(err, raftstore.ErrNoMember) {
		listed, forgotten := c.forget(ctx, name)
		if listed {
			return forgotten
		}
	}
	if errors.Is(err, persistence.ErrNoQuorum) || errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return &node.Error{Op: "evict", Kind: node.Conflict, Err: err, Text: err.Error()}
}

// forget takes a conductor off the list that GET /v1/conductors shows; listed says whether it was on it.
func (c Conductor) forget(ctx context.Context, name string) (listed bool, err error) {
	key := fact.Conductors.KeyOf(name)
	r, listed := c.Store.Get(key)
	if !listed {
		return false, nil
	}
	_, err = c.Store.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: key, Rev: r.Rev}}, Del: []persistence.Key{key}})
	return true, err
}
