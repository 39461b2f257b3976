// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"strings"

	"ferrite/node"
)

// onRestoreLine begins an attempt. Only the first attempt of an outage is announced.
func (s *step) onRestoreLine(m node.RestoreLine) (node.Decision, error) {
	if !s.n.ConsoleWanted || s.n.Intent != nil {
		return node.Decision{}, nil
	}
	if s.n.ConsoleError == "" && !m.Continues {
		s.notice(node.Notice{Action: "console_restore", Status: node.Start, Node: s.snap()})
	}
	s.begin(node.Intent{Verb: node.VerbConsole, Phase: node.ConsoleRestore})
	return s.commit()
}

// lineFailed records a failed attempt. The console stays enabled, and only the first failure of an outage is announced.
func (s *step) lineFailed(m node.Done) {
	n, first := s.n, s.n.ConsoleError == ""
	if m.Cause == node.Locked { // it gave way to a request
		return
	}
	s.clearConsoleError()
	n.ConsoleError = strings.TrimSpace(fmt.Sprintf("Failed to restore the console of node %s on conductor %s: %s", n.UUID, s.env.Self.Name, m.Err))
	n.DropError(node.NoteShared) // that text returns by itself
	n.AddError(n.ConsoleError)   // the operator may not have read an earlier error yet
	if first {
		s.history("console", n.ConsoleError, true)
		s.notice(node.Notice{Action: "console_restore", Status: node.Failure})
	}
}

// clearConsoleError ends an outage and removes its part of last_error.
func (s *step) clearConsoleError() {
	if n := s.n; n.ConsoleError != "" {
		n.LastError, n.ConsoleError = strings.TrimSpace(strings.TrimSuffix(n.LastError, n.ConsoleError)), ""
	}
}
