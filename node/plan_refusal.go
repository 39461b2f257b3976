// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "fmt"

// StateRefuses says why the node's state rules out a request; "" = it does not. The state of a locked node rules nothing out, because
// clients and jobs repeat the request until the lock has ended.
func (n *Node) StateRefuses(m SetProvision) string {
	if n.allows(m) || n.Intent != nil {
		return ""
	}
	return fmt.Sprintf("The action %q cannot be performed in state %q.", m.Verb, n.ProvisionState)
}

// allows reports whether the node's state allows a request.
func (n *Node) allows(m SetProvision) bool {
	_, legal := Next(n.ProvisionState, m.fsmEvent())
	return legal && !internalEvent(n.ProvisionState, m.fsmEvent()) || n.TakesOut(m)
}
