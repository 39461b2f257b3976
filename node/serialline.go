// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"strings"
)

// RestoreLine says that the serial line of a wanted console is not open on this conductor (N4). Only the node's actor sends it.
type RestoreLine struct{}

// MsgName names the message.
func (RestoreLine) MsgName() string { return "RestoreLine" }

// apply begins an attempt. Only the first attempt of an outage is announced.
func (RestoreLine) apply(s *step) (Decision, error) {
	if !s.n.ConsoleWanted || s.n.Intent != nil {
		return Decision{}, nil
	}
	if s.n.ConsoleError == "" {
		s.notice(Notice{Action: "console_restore", Status: Start, Node: s.snap()})
	}
	s.begin(Intent{Verb: VerbConsole, Phase: consoleRestore})
	return s.commit()
}

// RetriesLine reports whether the operation under way repeats a failed attempt to restore the console.
func (n *Node) RetriesLine() bool {
	return n.ConsoleError != "" && n.Intent != nil && n.Intent.Verb == VerbConsole && n.Intent.Phase == consoleRestore
}

// lineFailed records a failed attempt. The console stays enabled, and only the first failure of an outage is announced.
func (s *step) lineFailed(m Done) {
	n, first := s.n, s.n.ConsoleError == ""
	if !first && m.Cause == Locked { // it gave way to a request
		return
	}
	s.clearConsoleError()
	n.ConsoleError = strings.TrimSpace(fmt.Sprintf("Failed to restore the console of node %s on conductor %s: %s", n.UUID, s.env.Self.Name, m.Err))
	if n.LastError == n.Shared { // that text returns by itself
		n.LastError = ""
	}
	n.LastError = strings.TrimSpace(n.LastError + " " + n.ConsoleError) // the operator may not have read an earlier error yet
	if first {
		s.history("console", n.ConsoleError, true)
		s.notice(Notice{Action: "console_restore", Status: Failure})
	}
}

// clearConsoleError ends an outage and removes its part of last_error.
func (s *step) clearConsoleError() {
	if n := s.n; n.ConsoleError != "" {
		n.LastError, n.ConsoleError = strings.TrimSpace(strings.TrimSuffix(n.LastError, n.ConsoleError)), ""
	}
}
