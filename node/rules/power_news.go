// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
)

// announcePower runs in every commit of an existing node. Whichever rule has recorded the machine as on or off, Nova
// hears of it (N3). Other listeners get the end of the power action that explains the change, or else a correction.
// As in Ironic, Nova also hears of a power action that has sent a command and leaves the record as it was.
func (s *step) announcePower() {
	from, to := s.old.ShownPower(), s.n.ShownPower()
	isKnown := to == node.PowerOn || to == node.PowerOff
	if from == to || !isKnown {
		return
	}

	explains := func(x node.Notice) bool {
		succeeded := x.Action == "power_set" && x.Status == node.End && x.ToPower.Final() == to
		return succeeded || x.Action == "power_state_corrected"
	}
	if !slices.ContainsFunc(s.d.Notices, explains) {
		s.noticeCorrection()
	}
	s.d.Notices[slices.IndexFunc(s.d.Notices, explains)].PowerUpdate = true
}

func (s *step) noticeCorrection() {
	s.notice(node.Notice{Action: "power_state_corrected", Status: node.Success, FromPower: s.old.ShownPower()})
}
