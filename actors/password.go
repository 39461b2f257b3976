// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"slices"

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

// mayRead refuses a reading request while its login could be one with the wrong password (S26).
func mayRead(n *node.Node, m node.Msg) error {
	if n.ChangesPassword() {
		return node.Refuse(m.MsgName(), n, node.Conflict, "The BMC of node %s is getting a new password. Try again in a minute.", n.UUID).WithCode(errcode.Busy)
	}
	return nil
}

// countRefusal stores a count that no outcome of an operation carries (S28); nil is ignored.
func (f *Fleet) countRefusal(n *node.Node, count *node.Refusal) {
	if count != nil && count != n.Refused {
		f.post(n.UUID, nil, &outcome{msg: node.LoginRefused{Rev: n.Rev, Refused: count}})
	}
}

// AddRefusal counts a refusal of a node's stored login that its power sync has not seen.
func (f *Fleet) AddRefusal(uuid string) {
	if n, found := f.cfg.Store.Node(uuid); found {
		f.countRefusal(n, n.Refused.Add(f.cfg.Clock(), false))
	}
}
