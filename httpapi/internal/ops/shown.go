// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/protection"
)

// shownTries is how often a request is checked while others keep changing its node.
const shownTries = 10

// CheckShown refuses a request that would harm an instance, or end a deployment, that is newer than the caller's plan (J7).
func (c Caller) CheckShown(n *node.Node, m node.Msg) error {
	if c.AsOf == nil || !n.ProvisionUpdatedAt.After(*c.AsOf) {
		return nil
	}
	if !inventory.EndsDeployment(n, m) && protection.HarmOf(n, m, nil) == gate.Harmless {
		return nil
	}
	return errcode.Mark(errcode.InUseExceeded, refuse(node.Conflict, "Nothing was done: node %s has changed since the plan was shown, "+
		"and may have another instance. Check whose it is now, and confirm a new plan.", cmp.Or(n.Name, n.UUID)))
}

// sendIfShown is Send for a version of the node that passes CheckShown. The message may wait for a deployment that holds the lock.
func (c Caller) sendIfShown(ctx context.Context, n *node.Node, m node.Msg) error {
	hasCondition := c.Meta.If.UUID != ""
	for range shownTries {
		if err := c.CheckShown(n, m); err != nil {
			return err
		}
		if !hasCondition {
			c.Meta.If = VersionOf(n)
		}
		if _, err := c.Send(ctx, n.UUID, m); hasCondition || kindOf(err) != node.PreconditionFailed {
			return err
		}

		if err := c.refresh(); err != nil {
			return err
		}
		if now, found := c.Store.Node(n.UUID); found { // otherwise its owner says that it is gone
			n = now
		}
	}
	return notBegun("Node %s keeps changing, so nothing was done. Try again.", n.UUID)
}
