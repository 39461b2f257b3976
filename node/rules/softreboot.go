// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"time"

	"ferrite/node"
)

// A soft reboot ends when the BMC has accepted it, because most BMCs show On throughout. OpenBMC shows Off for a moment once the
// system has shut down, and a power-off that follows must not take that for its own result.

// softRebootKey is the key of driver_internal_info with the time of such a reboot. It stays until a power-off has succeeded.
const softRebootKey = "soft_reboot_at"

// noteSoftReboot keeps that key when a phase of a power action has ended.
func (s *step) noteSoftReboot(m node.Done) {
	n, i := s.n, s.n.Intent
	succeeded := m.Err == "" && m.ReadErr == ""
	resetsSoftly := i.Target == node.SoftRebooting && i.Phase == phaseReset
	switch {
	case resetsSoftly && (succeeded || m.Unknown):
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, softRebootKey, s.env.Now.UTC().Format(time.RFC3339))
	case i.Target.Final() == node.PowerOff && succeeded:
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, softRebootKey)
	}
}

// mayRestart returns Effect.MayRestart.
func (s *step) mayRestart(e node.Effect) bool {
	if e.Want != node.PowerOff || s.n.TargetPowerState != node.PowerOff {
		return false
	}

	at, err := time.Parse(time.RFC3339, node.Text(s.n.DriverInternalInfo[softRebootKey]))
	return err == nil && s.env.Since(at) < s.env.Policy.SoftTimeout
}
