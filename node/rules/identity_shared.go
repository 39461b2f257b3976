// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/internal/belief"
)

// proved ends Unproven when an operation, or a part of a flow, has read or switched the power. Nothing else shows a login: the other
// interfaces of the node may be ones that contact no BMC.
func (s *step) proved(i *node.Intent, m node.Done) {
	switchedInFlow := i.Switches() != "" && i.Waits == ""
	usedPower := i.Verb == node.VerbVerify || i.IsPowerAction() || switchedInFlow
	if usedPower && m.Err == "" && m.ReadErr == "" {
		belief.LoggedIn(s.n)
	}
}

// share notes in last_error that another node shares the machine (why; "" = none does), while that holds and there is no other error.
// The history records the start and the end.
func (s *step) share(why string) {
	n := s.n
	switch why = n.SharedNote(why); why {
	case n.Shared:
	case "":
		n.DropError(node.NoteShared)
		s.history("monitoring", "No other node has the BMC any more: the power sync puts the machine back to its recorded state again.", false)
	default:
		s.failWith(node.NoteShared, "monitoring", why)
	}
	n.Shared = why
	if n.LastError == "" {
		n.SetError(node.NoteShared, why)
	}
}

// moved forgets what was known of the BMC when a change of driver_info makes it obsolete.
func (s *step) moved() {
	d := s.env.Facts.Drivers
	was, _ := d.WhereIs(s.old)
	if host, _ := d.WhereIs(s.n); host != was {
		s.n.Resolved = ""
	}
	if at := d.MachineOf(s.n); at != d.MachineOf(s.old) {
		belief.Readdressed(s.n, at != "")
		s.share("")
	}
}
