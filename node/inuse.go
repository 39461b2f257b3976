// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"strings"
)

// A machine that was in use when it was enrolled runs a system that its provision state does not show. Its node carries a mark, which
// only a request that unsets retired lifts. Once the node is adopted, its state shows that use, and the rules for deployed nodes apply.

const (
	// inUseKey is the mark. It is a key of driver_internal_info, which no request can write.
	inUseKey = "enrolled_in_use"

	// InUsePrefix begins the retired_reason of a marked node. Clients set and recognize the mark by it, so it stays in front of any
	// later reason.
	InUsePrefix = "In use when it was enrolled: "
)

// EnrolledInUse reports whether the node has the mark. A record that only 0.3.0 has written has just the prefix, and one in which it
// has unset retired still has the key.
func (n *Node) EnrolledInUse() bool {
	return n.Retired && n.DriverInternalInfo[inUseKey] == true || strings.HasPrefix(n.RetiredReason, InUsePrefix)
}

// AwaitsAdoption reports whether the node has the mark and no instance. Nothing but a request to this node may switch its machine.
func (n *Node) AwaitsAdoption() bool { return n.EnrolledInUse() && !n.Deployed() }

// mark writes the mark into a copy of a node, in both of its forms.
func (n *Node) mark() {
	n.Retired = true
	if !strings.HasPrefix(n.RetiredReason, InUsePrefix) {
		n.RetiredReason = InUsePrefix + n.RetiredReason
	}
	if n.DriverInternalInfo[inUseKey] != true {
		n.DriverInternalInfo = With(n.DriverInternalInfo, inUseKey, true)
	}
}

// keepMark runs in every commit, on the node that message m has made of old. It returns a line for the history, or "".
func (n *Node) keepMark(old *Node, m Msg, user string) (note string) {
	_, patched := m.(UpdateNode)
	had := old != nil && old.EnrolledInUse()
	switch {
	case had && !n.Retired && patched:
		n.DriverInternalInfo = Without(n.DriverInternalInfo, inUseKey)
		return fmt.Sprintf("The machine no longer counts as in use: retired was unset by %s.", by(user))
	case had && !n.Retired:
		n.RetiredReason = old.RetiredReason
		n.mark()
		return "The node stays retired, because its machine was in use when it was enrolled. An inspection rule cannot release it."
	case had, strings.HasPrefix(n.RetiredReason, InUsePrefix):
		n.mark()
	default:
		n.DriverInternalInfo = Without(n.DriverInternalInfo, inUseKey)
	}
	return ""
}
