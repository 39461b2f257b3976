// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "ferrite/node"

// An operator may give a project's node a parent or a child that the project cannot see, or its machine a second node. The errors of such a relative name it and its
// BMC, so they stay in its own record (A2).

// hiddenFrom reports whether the record of n must not tell anything of another node.
func (f *Fleet) hiddenFrom(n *node.Node, uuid string) bool {
	other, ok := f.cfg.Store.Node(uuid)
	return ok && !n.MayName(other)
}

// ofRelative returns a text about a relative of n, or one without its details if n's owner may not read them. The log keeps those.
func (f *Fleet) ofRelative(n *node.Node, uuid, text, without string) string {
	if other, ok := f.cfg.Store.Node(uuid); !ok || n.PlacedOwner == "" || n.PlacedOwner == other.PlacedOwner {
		return text
	}
	f.cfg.Logger.Warn("a node is held up by one of another project", "node", n.UUID, "other", uuid, "reason", text)
	return without + "; ask an operator, who finds the reason in the conductor's log"
}

// retoldError is an error with another text.
type retoldError struct {
	error
	text string
}

func (e retoldError) Error() string { return e.text }
func (e retoldError) Unwrap() error { return e.error }
