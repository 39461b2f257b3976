// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/node"
	"ferrite/persistence"
)

// Reserve holds room in the share of the caller's project (A5). n is the node that grows, or whose part does; nil = there is none.
// growth is not called for the system scope.
func (c Caller) Reserve(n *node.Node, growth func() int) (release func(), err error) {
	if c.Who.System {
		return func() {}, nil
	}

	account := persistence.Account{Owner: c.Who.Project}
	if n != nil {
		account = persistence.AccountOf(n)
	}
	return c.Quota.Reserve(c.Who.Project, account, growth())
}

// ReserveForCommand is Reserve for a command to a node.
func (c Caller) ReserveForCommand(n *node.Node, m node.Msg) (release func(), err error) {
	return c.Reserve(n, func() int { return quota.CommandGrowth(m) })
}
