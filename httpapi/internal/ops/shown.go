// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"slices"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/protection"
)

// shownTries is how often a request is checked while others keep changing its node.
const shownTries = 10

// ShownAt returns the earliest as_of of a plan that has shown a node with its present name and instance.
func ShownAt(n *node.Node) time.Time {
	return slices.MaxFunc([]time.Time{n.CreatedAt, n.ProvisionUpdatedAt, renamedAt(n)}, time.Time.Compare)
}

func renamedAt(n *node.Node) time.Time { return time.Unix(int64(n.RenamedAt), 0) }

// CheckShown refuses a request that would harm an instance, or end a deployment, that is newer than the caller's plan. It refuses any
// request to a node that has got its name since, because the plan may have shown another one under that name (J7).
func (c Caller) CheckShown(n *node.Node, m node.Msg) error {
	if c.AsOf == nil || !ShownAt(n).After(*c.AsOf) {
		return nil
	}

	var doubt string
	switch {
	case renamedAt(n).After(*c.AsOf):
		doubt = "has been renamed since the plan was shown, and may be another machine. Check which it is"
	case inventory.EndsDeployment(n, m) || protection.HarmOf(n, m, nil) != gate.Harmless:
		doubt = "has changed since the plan was shown, and may have another instance. Check whose it is now"
	default:
		return nil
	}
	return errcode.Mark(errcode.InUseExceeded, refuse(node.Conflict, "Nothing was done: node %s %s, and confirm a new plan.", cmp.Or(n.Name, n.UUID), doubt))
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
