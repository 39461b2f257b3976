// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/internal/belief"
)

// A soft reboot ends when the BMC has accepted it, because most BMCs show On throughout. OpenBMC shows Off for a moment once the
// system has shut down, and a power-off that follows must not take that for its own result.

// noteSoftReboot reports the start or the end of such a reboot when a phase of a power action has ended.
func (s *step) noteSoftReboot(m node.Done) {
	n, i := s.n, s.n.Intent
	succeeded := m.Err == "" && m.ReadErr == ""
	resetsSoftly := i.Target == node.SoftRebooting && i.Phase == phaseReset
	switch {
	case resetsSoftly && (succeeded || m.Unknown):
		belief.SoftRebootSent(&s.env, n)
	case i.Target.Final() == node.PowerOff && succeeded:
		belief.SoftRebootOver(n)
	}
}

// mayRestart returns Effect.MayRestart.
func (s *step) mayRestart(e node.Effect) bool {
	staysOff := e.Want == node.PowerOff && s.n.TargetPowerState == node.PowerOff
	return staysOff && belief.MayRestart(&s.env, s.n)
}
