// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/httpapi/internal/quota"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// reserve holds room in the share of the caller's project (A5). n is the node that grows, or whose part does; nil = there is none.
// growth is not called for the system scope.
func (r *request) reserve(n *node.Node, growth func() int) (release func(), err error) {
	if r.who.System {
		return func() {}, nil
	}

	account := persistence.Account{Owner: r.who.Project}
	if n != nil {
		account = persistence.AccountOf(n)
	}
	return r.s.quota.Reserve(r.who.Project, account, growth())
}

// reserveForCommand is reserve for a command to a node.
func (r *request) reserveForCommand(n *node.Node, m node.Msg) (release func(), err error) {
	return r.reserve(n, func() int { return quota.CommandGrowth(m) })
}

// reserve holds room for a change of a resource.
func (k *resource[T]) reserve(r *request, old *T, m node.Msg) (release func(), err error) {
	n, _ := r.s.cfg.Reader.Node(nodeUUIDOf(old))
	return r.reserve(n, func() int {
		switch m := m.(type) {
		case inventory.Create[T]:
			return quota.Growth(nil, m.New)
		case inventory.Update[T]:
			return quota.Growth(old, m.Want)
		default:
			return 0
		}
	})
}
