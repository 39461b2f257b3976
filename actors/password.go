// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"slices"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// atSameHost returns another node whose BMC is at the host of n's; nil = there is none (S26).
func (f *Fleet) atSameHost(n *node.Node) *node.Node {
	m := f.cfg.Machines
	for _, other := range slices.Concat(m.AtAddress(f.skills.BMCAddress(n)), m.SameMachine(n), m.SameBMC(n)) { // a name may be unresolved
		if other.UUID != n.UUID {
			return other
		}
	}
	return nil
}

// mayRead refuses a reading request while its login could lock the account (S26).
func (f *Fleet) mayRead(n *node.Node, m node.Msg) error {
	switch {
	case n.ChangesPassword():
		return node.Refuse(m.MsgName(), n, node.Conflict, "The BMC of node %s is getting a new password. Try again in a minute.", n.UUID).WithCode(errcode.Busy)
	case n.LoginsReserved(f.cfg.Clock()):
		return node.Refuse(m.MsgName(), n, node.Conflict, "The BMC of node %s is not read until %s, because a change of its password has failed: see last_error.",
			n.UUID, n.Refused.Until.UTC().Format(time.RFC3339))
	default:
		return nil
	}
}
