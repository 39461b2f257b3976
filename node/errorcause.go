// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

// ErrorCause classifies a node's last_error. "" = there is none, or a conductor up to 0.3.0 has written the record.
type ErrorCause string

// Causes of last_error.
const (
	CauseLogin ErrorCause = "login" // the BMC has refused the login
	CauseOther ErrorCause = "other"
)

// noteCause runs in every commit, on the node that message m has made of old.
func (n *Node) noteCause(old *Node, m Msg) {
	switch {
	case n.LastError == "":
		n.ErrorCause, n.GuardWarning = "", ""
	case old != nil && old.LastError == n.LastError:
	case n.reportsRefusal(m), old != nil && n.Refused != nil && n.Refused != old.Refused:
		n.ErrorCause = CauseLogin
	case old != nil && old.LastError != "" && strings.HasPrefix(n.LastError, old.LastError): // a note was added
	default:
		n.ErrorCause = CauseOther
	}
}

func (n *Node) reportsRefusal(m Msg) bool {
	switch m := m.(type) {
	case Done:
		return m.LoginRefused
	case SyncSample:
		return m.Failed && n.Refused != nil
	case LoginRefused:
		return true
	default:
		return false
	}
}

// LoginFails reports whether the node's readings fail, or its last operation has failed, because the BMC refuses the login.
func (n *Node) LoginFails() bool {
	switch {
	case n.Refused != nil && n.SyncFails > 0: // the power sync sets last_error only when it gives up
		return true
	case n.ErrorCause == "": // a record up to 0.3.0 has only the text
		return strings.Contains(n.LastError, "the BMC refused the login")
	default:
		return n.ErrorCause == CauseLogin
	}
}
