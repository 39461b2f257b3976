// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// Plan returns what a provision request would do to a node. The node's actor makes the same plan again when it decides.
func (f *Fleet) Plan(n *node.Node, m node.SetProvision) flowplan.Plan {
	owner := f.atOwner(n)
	env := node.Env{Policy: owner.policy(), Facts: node.Facts{Drivers: f.skills}}
	if !m.Manages() { // only flows are planned from the other facts
		env.Facts = owner.facts(n, m)
	}
	return flowplan.For(env, n, m)
}

// Validate says of each interface whether it could work (GET validate). It never talks to a BMC or to another server.
func (f *Fleet) Validate(n *node.Node) map[string]node.Validity {
	n, unreadable := f.withSmallDrive(n)
	owner := f.atOwner(n)
	facts := owner.facts(n, node.SetProvision{Verb: node.TargetActive, Resolved: n.ResolvedImage()})
	verdicts := owner.checks.Validate(node.Env{Policy: owner.policy(), Facts: facts}, n)
	if unreadable != nil && verdicts["deploy"].OK && f.skills.Of(n, "deploy").Agent {
		verdicts["deploy"] = node.Validity{Reason: unreadable.Error()}
	}
	return verdicts
}

// AutoCleans reports whether automated cleaning is on for a node under the current settings.
func (f *Fleet) AutoCleans(n *node.Node) bool { return f.live.Load().Policy.AutoCleans(n) }

// CheckVolume refuses a volume that a project may not attach to a node.
func (f *Fleet) CheckVolume(ctx context.Context, n *node.Node, id, project string) error {
	if d := f.atOwner(n).driver(n, "storage"); d != nil && d.CheckVolume != nil {
		return d.CheckVolume(ctx, id, project)
	}
	return nil
}
