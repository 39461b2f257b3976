// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "ferrite/node"

// switchesPower reports whether a commit is a single request to switch a machine, or continues a power operation. A nearly full disk still
// takes these. Jobs and the power sync begin none then, because their numbers could fill it.
func (a *nodeActor) switchesPower(p *pending) bool {
	if p.c == nil {
		return a.n != nil && a.n.Intent != nil && a.n.Intent.IsPowerAction()
	}
	switch p.c.msg.(type) {
	case node.SetPower, node.KeepOff, node.RestorePower:
		return p.c.meta.Ticket == node.Ticket{}
	default:
		return false
	}
}
