// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"strings"

	"ferrite/node"
)

// onRestoreLine begins an attempt. One that repeats a failed attempt is not announced.
func (s *step) onRestoreLine() (node.Decision, error) {
	if !s.n.ConsoleWanted || s.n.Intent != nil {
		return node.Decision{}, nil
	}
	if s.n.ConsoleError == "" {
		s.notice(node.Notice{Action: "console_restore", Status: node.Start, Node: s.snap()})
	}
	s.begin(node.Intent{Verb: node.VerbConsole, Phase: node.ConsoleRestore})
	return s.commit()
}

// lineFailed records a failed attempt. The console stays enabled, and only the first failure of an outage is announced.
func (s *step) lineFailed(m node.Done) {
	n, first := s.n, s.n.ConsoleError == ""
	if m.Cause == node.Locked {
		s.endRestoreNotice("it gave way to a request")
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

// endRestoreNotice gives an announced restore that is cut short its error. No record says that a start is open, so this cannot be left
// to the next attempt: the console may be disabled, or the node may move. Only the notification has the reason.
func (s *step) endRestoreNotice(why string) {
	if !s.old.RestoresConsole() || s.old.RetriesLine() {
		return
	}

	shown := s.snap()
	shown.Intent = nil
	shown.LastError = fmt.Sprintf("The restore of the console of node %s was interrupted: %s", shown.UUID, why)
	s.notice(node.Notice{Action: "console_restore", Status: node.Failure, Node: shown})
}

// clearConsoleError ends an outage and removes its part of last_error.
func (s *step) clearConsoleError() {
	if n := s.n; n.ConsoleError != "" {
		n.LastError, n.ConsoleError = strings.TrimSpace(strings.TrimSuffix(n.LastError, n.ConsoleError)), ""
	}
}
