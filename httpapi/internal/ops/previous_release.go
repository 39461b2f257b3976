// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/node"
)

// This file serves a cluster below version 4, whose members may be of 0.5.0. The next release deletes it.

// sendApart sends the changes of a provision request, and then its verb on the version that they have made. If the verb is refused, it
// puts the old values back. A dry run checks only the changes.
func (c Caller) sendApart(ctx context.Context, id string, m node.SetProvision) error {
	changes := *m.Changes
	old, found := c.Reader.Node(id)
	if !found || old.Outer != changes.Base {
		return refuse(node.Stale, "Node %s changed while the request was made. Try again.", id)
	}

	unticketed := c.Meta
	unticketed.Ticket = node.Ticket{} // J1: the verb needs it
	reply, err := c.Commands.Do(ctx, id, unticketed, changes)
	changed, _ := reply.(*node.Node)
	if err != nil || c.Meta.DryRun {
		return err
	}

	m.Changes = nil
	c.Meta.If = VersionOf(changed)
	_, refusal := c.Commands.Do(ctx, id, c.Meta, m)
	if refusal == nil {
		return nil
	}

	// Both name the same version, so either this or a verb that is still on its way fails.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	unticketed.If = node.Precondition{}
	_, err = c.Commands.Do(ctx, id, unticketed, node.UpdateNode{Base: changed.Outer, Want: old, Changed: changes.Changed})
	if cause, ok := errors.AsType[*node.Error](refusal); ok && err != nil {
		told := *cause
		told.Text += fmt.Sprintf(` The node may still have the new values: check it with "ferrite node show %s".`, id)
		return &told
	}
	return refusal
}

// undoTimeout bounds the restoration of the old values, which also follows a request that has run out of time.
const undoTimeout = 10 * time.Second
