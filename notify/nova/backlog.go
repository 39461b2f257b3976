// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"cmp"
	"context"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

const (
	catchUpPause = 2 * time.Second
	atOnce       = 32 // nodes of the backlog
)

// Backlog is the lasting set of nodes whose power change Nova has missed. It is safe for concurrent use.
type Backlog interface {
	// Empty reports whether no node waits.
	Empty() bool
	// Add stores the UUIDs of nodes.
	Add(ctx context.Context, nodes []string) error
	// Take passes up to limit nodes to send, as they are now. It may divide them among concurrent calls. The nodes of a call
	// that succeeds leave the set, unless they were added again meanwhile. After an error, the next Take should wait a while.
	Take(ctx context.Context, limit int, send func([]*node.Node) error) error
}

// waits reports whether a node's updates must go through the backlog.
func (c *Caller) waits(node string) bool {
	if c.cfg.InBacklog != nil {
		return c.cfg.InBacklog(node)
	}
	return c.cfg.Backlog != nil && !c.cfg.Backlog.Empty()
}

// postpone puts the nodes of a batch into the backlog. After an error, its records stay in the outbox.
func (c *Caller) postpone(ctx context.Context, batch []waiting) error {
	if len(batch) == 0 {
		return nil
	}

	var nodes []string
	for _, w := range batch {
		nodes = append(nodes, w.node)
	}
	return c.cfg.Backlog.Add(ctx, nodes)
}

// CatchUp sends the present power states of the nodes in Config.Backlog, until ctx ends. The error is nil.
func (c *Caller) CatchUp(ctx context.Context) error {
	for ctxtime.Sleep(ctx, catchUpPause) {
		if err := c.abandoned.requeue(ctx, c.cfg.Backlog); err != nil {
			c.log.Debug("power updates that have timed out are repeated later", "error", err)
		}
		c.drain(ctx)
	}
	return nil
}

// drain empties the backlog, as far as that is possible now.
func (c *Caller) drain(ctx context.Context) {
	if c.cfg.Backlog.Empty() {
		return
	}

	send := func(nodes []*node.Node) error { return c.tellStates(ctx, nodes) }
	for !c.cfg.Backlog.Empty() {
		if err := cmp.Or(c.cfg.Backlog.Take(ctx, atOnce, send), ctx.Err()); err != nil {
			c.log.Debug("power updates still wait for Nova", "error", err)
			return
		}
	}
	c.caughtUp()
}

// tellStates makes one request. It returns an error if another one may succeed.
func (c *Caller) tellStates(ctx context.Context, nodes []*node.Node) error {
	var batch []waiting
	for _, n := range nodes {
		r := record{Server: n.InstanceUUID, Tag: tags[n.ShownPower()]}
		if r.Server != "" && r.Tag != "" {
			batch = append(batch, waiting{record: r, id: uuid.NewString(), node: n.UUID})
		}
	}

	if len(batch) == 0 {
		return nil
	}
	return c.try(ctx, batch)
}
