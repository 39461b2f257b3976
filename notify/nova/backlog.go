// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"context"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/ctxtime"
	"ferrite/node"
)

const (
	catchUpPause = 2 * time.Second
	largestBatch = 256
)

// Backlog is the lasting set of nodes whose power change Nova has missed. It is safe for concurrent use.
type Backlog interface {
	// Empty reports whether no node waits.
	Empty() bool
	// Add stores the UUIDs of nodes.
	Add(ctx context.Context, nodes []string) error
	// Take passes up to limit nodes to send, chosen at random and as they are now. If send succeeds, they leave the
	// set, unless they were added again meanwhile.
	Take(ctx context.Context, limit int, send func([]*node.Node) error) error
}

// postpone moves the batch into the backlog. After an error, its records stay in the outbox.
func (c *Caller) postpone(ctx context.Context) error {
	var nodes []string
	for _, w := range c.batch {
		nodes = append(nodes, w.node)
	}

	c.batch = c.batch[:0]
	return c.cfg.Backlog.Add(ctx, nodes)
}

// CatchUp sends the present power states of the nodes in Config.Backlog, until ctx ends. The error is nil.
func (c *Caller) CatchUp(ctx context.Context) error {
	for ctxtime.Sleep(ctx, catchUpPause) {
		c.drain(ctx)
	}
	return nil
}

// drain empties the backlog, up to the first failure. It begins with a single node, so that an instance for which
// Nova always fails does not keep the others waiting for good.
func (c *Caller) drain(ctx context.Context) {
	send := func(nodes []*node.Node) error { return c.tellStates(ctx, nodes) }

	for size := 1; !c.cfg.Backlog.Empty(); size = min(2*size, largestBatch) {
		if err := c.cfg.Backlog.Take(ctx, size, send); err != nil {
			c.log.Debug("power updates still wait for Nova", "error", err)
			return
		}
	}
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
