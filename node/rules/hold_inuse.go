// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// markInUse writes the mark into a copy of a node, in both of its forms.
func markInUse(n *node.Node) {
	n.Retired = true
	if !strings.HasPrefix(n.RetiredReason, node.InUsePrefix) {
		n.RetiredReason = node.InUsePrefix + n.RetiredReason
	}
	if n.DriverInternalInfo[node.InUseKey] != true {
		n.DriverInternalInfo = node.With(node.Without(n.DriverInternalInfo, node.ReleasedKey), node.InUseKey, true)
	}
}

// keepMark runs in every commit, on the node that message m has made of old. It returns a line for the history, or "".
func keepMark(n *node.Node, old *node.Node, m node.Msg, user string) (note string) {
	_, patched := m.(node.UpdateNode)
	had := old != nil && old.EnrolledInUse()
	switch {
	case had && !n.Retired && patched:
		n.DriverInternalInfo = node.With(node.Without(n.DriverInternalInfo, node.InUseKey), node.ReleasedKey, true)
		return fmt.Sprintf("The machine no longer counts as in use: retired was unset by %s.", by(user))
	case had && !n.Retired:
		n.RetiredReason = old.RetiredReason
		markInUse(n)
		return "The node stays retired, because its machine was in use when it was enrolled. An inspection rule cannot release it."
	case had, strings.HasPrefix(n.RetiredReason, node.InUsePrefix):
		markInUse(n)
	default:
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.InUseKey)
	}
	return ""
}

// keepUse runs in every commit. A machine stays in use through a rebuild, however that ends, because its other disks keep their data.
func keepUse(n *node.Node, old *node.Node) {
	deploys := node.FlowOfState[n.ProvisionState] == node.DeploymentFlow || n.ProvisionState == node.DeployFailed
	n.Reinstalls = deploys && old != nil && old.Deployed()
}

// keepFormerNetwork runs in every commit. It keeps an instance's addresses until a teardown or a rebuild has succeeded.
func (s *step) keepFormerNetwork() {
	n := s.n
	tearsDown := n.ProvisionState == node.Deleting || n.ProvisionState == node.ErrorState
	if !tearsDown && !n.Reinstalls {
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.FormerNetworkKey)
		return
	}

	network := s.old.InstanceInfo["network_data"]
	forgets := tearsDown && network != nil && n.InstanceInfo["network_data"] == nil
	if forgets {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.FormerNetworkKey, network)
	}
}

// keepMarkTimes runs in every commit. A protection that the record had without a time keeps none.
func keepMarkTimes(n *node.Node, old *node.Node, now time.Time) {
	var buffers [2][4]protection.Protection
	present := protection.AppendMarks(buffers[0][:0], n, gate.Own)
	var before []protection.Protection
	if old != nil {
		before = protection.AppendMarks(buffers[1][:0], old, gate.Own)
	}
	var marks []node.Mark
	for _, p := range present {
		kind := p.Kind.About().Kinds[0]                     // the stages of one protection share a time
		if kind == gate.InUse || kind == gate.OtherUpdate { // the provision state and the wait have their own
			continue
		}
		isNew := !slices.ContainsFunc(before, func(b protection.Protection) bool { return b.Kind.About().Kinds[0] == kind })
		if since := n.MarkedSince(kind); isNew {
			marks = append(marks, node.Mark{Kind: kind, Since: now})
		} else if !since.IsZero() {
			marks = append(marks, node.Mark{Kind: kind, Since: since})
		}
	}
	n.Marks = marks
}
