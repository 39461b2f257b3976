// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strings"

	"ferrite/node"
)

// noteCause runs in every commit, on the node that message m has made of old.
func noteCause(n *node.Node, old *node.Node, m node.Msg) {
	n.SettleErrorNote()
	switch {
	case n.LastError == "":
		n.ErrorCause, n.GuardWarning = "", ""
	case old != nil && old.LastError == n.LastError:
	case reportsRefusal(n, m), old != nil && n.Refused.OfStored() && n.Refused != old.Refused:
		n.ErrorCause = node.CauseLogin
	case old != nil && old.LastError != "" && strings.HasPrefix(n.LastError, old.LastError): // a note was added
	default:
		n.ErrorCause = node.CauseOther
	}
}

func reportsRefusal(n *node.Node, m node.Msg) bool {
	switch m := m.(type) {
	case node.Done:
		return m.LoginRefused
	case node.SyncSample:
		return m.Failed && n.Refused.OfStored()
	case node.LoginRefused:
		return true
	default:
		return false
	}
}
