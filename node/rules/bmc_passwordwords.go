// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"time"

	"ferrite/node"
	"ferrite/node/internal/rotation"
)

// passwordFailure returns the value of PasswordChangeKey and the error, without a full stop.
func passwordFailure(state *rotation.State, verdict rotation.Verdict) (outcome, text string) {
	switch {
	case verdict == rotation.Expired:
		return node.PasswordFailed, "The BMC has this password, and demands another. Repeat the command with a new key"
	case verdict == rotation.Declined:
		return node.PasswordFailed, "The BMC has not taken the new password; the old one still works"
	case verdict == rotation.Ignored:
		return node.PasswordFailed, "The BMC has not applied the new password within five minutes; the old one still works. Repeat the command"
	case verdict == rotation.Neither:
		return node.PasswordUnproven, "The BMC has refused both the new and the old password after the change. " + tryLater(state.Refused)
	case verdict == rotation.Wrong:
		return node.PasswordFailed, `The BMC has refused the stored password, which is the wanted one. Store the right one with "ferrite node set"`
	case verdict == rotation.Spent && state.Sent:
		return node.PasswordFailed, "The BMC may have either password, and two logins count as refused. " + tryLater(state.Refused)
	case verdict == rotation.Spent:
		return node.PasswordFailed, "The BMC has refused two logins, and no change was sent. " + tryLater(state.Refused)
	case state.Sent:
		return node.PasswordFailed, "The BMC has not answered a login since the change, so it may have either password. Repeat the command when it answers"
	default:
		return node.PasswordFailed, "The BMC could not be asked, and no change was sent. Repeat the command when it answers"
	}
}

// tryLater rounds up to a minute, so that the nodes of one command share their error.
func tryLater(count *node.Refusal) string {
	at := count.NextTry().Truncate(time.Minute).Add(time.Minute)
	return "Another refusal could lock the account, so repeat the command after " + at.UTC().Format(time.RFC3339) +
		`. If the BMC has another password than the stored one, store it with "ferrite node set", and repeat at once`
}

// sayKeptPassword adds the way through to the error of an operation whose login was refused.
func (s *step) sayKeptPassword() {
	n, old := s.n, s.old
	failed := old != nil && old.Intent != nil && !old.ChangesPassword() && n.Intent == nil && n.LastError != ""
	if failed && n.TriesKeptPassword() {
		n.AddError(`The BMC may have the password of an unfinished change: repeat "ferrite node bmc-password", or wait for the power sync to try it.`)
	}
}
