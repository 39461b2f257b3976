// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"
	"slices"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// formerHintsKey is a key under node.DeployedKey, which the next image replaces.
const formerHintsKey = "former_root_device"

// stepWithChanges decides a provision request that brings changes of its node. The rules of a PATCH judge the changes, and those of the
// verb judge the node that results. One decision holds both, so a refusal of either stores nothing.
func stepWithChanges(env node.Env, n *node.Node, m node.SetProvision) (node.Decision, error) {
	first := env
	first.ID = deriveUUID(env, 0) // the entries of the history are numbered within a step
	update, err := Step(first, n, *m.Changes)
	if err != nil {
		return update, err
	}

	if m.Verb == node.VerbRebuild {
		noteFormerHints(update.Node, n)
	}

	m.Changes = nil
	d, err := Step(env, update.Node, m)
	if err != nil {
		return node.Decision{}, err
	}
	if m.FailFlow && hasFailed(d.Node) { // the failure stands for a refusal, so the node keeps its old values
		m.Failure = d.Node.LastError
		return Step(env, n, m)
	}

	d.Node.Outer = n.Outer + 1
	d.History = slices.Concat(update.History, d.History)
	d.Notices = slices.Concat(update.Notices, d.Notices)
	d.Effects = slices.Concat(update.Effects, d.Effects)
	return d, nil
}

// noteFormerHints keeps the hints that a rebuild replaces. If nothing says where the system is, the new ones are the best guess.
func noteFormerHints(n, old *node.Node) {
	former := old.InstanceInfo[rootdevice.HintsKey]
	written, _ := old.WrittenDisk()
	isKnown := written.Identity != nil || rootdevice.HasHints(old.Properties, old.InstanceInfo)
	if isKnown && !reflect.DeepEqual(former, n.InstanceInfo[rootdevice.HintsKey]) {
		deployed, _ := n.DriverInternalInfo[node.DeployedKey].(map[string]any)
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.DeployedKey, node.With(deployed, formerHintsKey, former))
	}
}

// restoreHints takes back the root disk of a rebuild that has failed before its image was written (D3).
func restoreHints(n *node.Node) {
	deployed, _ := n.DriverInternalInfo[node.DeployedKey].(map[string]any)
	former, noted := deployed[formerHintsKey]
	if !noted || node.FlowOfState[n.ProvisionState] == node.DeploymentFlow {
		return
	}

	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.DeployedKey, node.Without(deployed, formerHintsKey))
	if n.ProvisionState == node.DeployFailed && former != nil {
		n.InstanceInfo = node.With(n.InstanceInfo, rootdevice.HintsKey, former)
	} else if n.ProvisionState == node.DeployFailed {
		n.InstanceInfo = node.Without(n.InstanceInfo, rootdevice.HintsKey)
	}
}
