// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/obstacle"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/protection"
)

// gated returns the refusal of a request if the gate stops it, and otherwise what lossOf returns. Both list all obstacles.
func (f forecast) gated(n *node.Node, acts gate.Acts, lossOf func() loss.Loss) loss.Loss {
	stopping := protection.Unaccepted(f.power, f.viewer.Stopping(n, acts))
	if len(stopping) == 0 {
		return lossOf()
	}
	var l loss.Loss
	lasting := slices.DeleteFunc(slices.Clone(stopping), func(p protection.Protection) bool { return showsLoss(n, p) })
	if len(lasting) == 0 {
		l = lossOf()
	} else {
		l = loss.Refused(n, f.viewer.Explain(lasting)[0].Reason)
	}
	l.Obstacles = f.viewer.Explain(stopping)
	return l
}

// showsLoss reports whether a plan shows the loss in spite of a protection. The node's operation may end it while the request waits
// for the lock, and an admin lifts the limit on teardowns for the very losses that the plan shows.
func showsLoss(n *node.Node, p protection.Protection) bool {
	return p.Kind == gate.TeardownLimit || n.Intent != nil && protection.Passing(p)
}

// refused is the loss of a node that refuses before the gate is asked. It lists the obstacles that would come next.
func (f forecast) refused(n *node.Node, why string) loss.Loss {
	l := loss.Refused(n, why)
	if f.rule.Allows(f.r.who, targetOf(n)) {
		l.Obstacles = f.viewer.Explain(f.viewer.Stopping(n, f.declaredActs()))
	}
	return l
}

// declaredActs returns what a provision request does to any node. No other request is refused before the gate is asked.
func (f forecast) declaredActs() gate.Acts {
	switch {
	case f.spec.Verb != inventory.JobProvision:
		return gate.Reads
	case f.spec.UpdatesFirmware():
		return obstacle.FirmwareActs
	default:
		return node.DeclaredActs(node.SetProvision{Verb: f.spec.Target})
	}
}
