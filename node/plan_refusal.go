// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "fmt"

// Refuses returns why the node's state or its marks rule out a request with some plan; "" = they do not. The node's owner may refuse for
// other reasons. The state of a locked node rules nothing out, because clients and jobs repeat the request until the lock has ended.
func (n *Node) Refuses(m SetProvision, plan *FlowPlan) string {
	v, inspection := verbs[m.Verb], plan.Flow(FlowInspect)
	switch {
	case !n.allows(m) && n.Intent == nil:
		return fmt.Sprintf("The action %q cannot be performed in state %q.", m.Verb, n.ProvisionState)
	case n.Protected && v.Destroys:
		return "The node is protected."
	case n.Maintenance && v.NoMaintenance:
		return "The node is in maintenance."
	case n.retiredFor(m):
		return "The node is retired."
	default:
		return errorText(n.refuseInUse(m, inspection != nil && inspection.BootsAgent()))
	}
}

// allows reports whether the node's state allows a request.
func (n *Node) allows(m SetProvision) bool {
	_, legal := Next(n.ProvisionState, m.fsmEvent())
	return legal && !internalEvent(n.ProvisionState, m.fsmEvent()) || n.TakesOut(m)
}

// retiredFor reports whether a request would make a retired node available.
func (n *Node) retiredFor(m SetProvision) bool { return n.Retired && m.fsmEvent() == "provide" }
