// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
)

// Requests about how a machine is set up. The reply of each is nil.
type (
	// SetRaidConfig is PUT states/raid: the target RAID configuration for cleaning and deployment. The API has checked its form; an empty
	// one clears the target.
	SetRaidConfig struct{ Config map[string]any }
	// SetBootMode is PUT states/boot_mode: "uefi" or "bios".
	SetBootMode struct{ Mode string }
	// SetSecureBoot is PUT states/secure_boot.
	SetSecureBoot struct{ On bool }
)

// MsgName names the message.
func (SetRaidConfig) MsgName() string { return "SetRaidConfig" }
func (SetBootMode) MsgName() string   { return "SetBootMode" }
func (SetSecureBoot) MsgName() string { return "SetSecureBoot" }

// apply stores the target, which requires a raid interface (spec conductor-rpc.md, set_target_raid_config). It emits no notification.
func (m SetRaidConfig) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	if i := n.Interfaces["raid"]; Absent(i) {
		return Decision{}, refuse(op, n, NotFound, "Driver %s does not support raid (disabled or not implemented): its raid interface is %q.", n.Driver, i)
	}
	if err := s.locked(op); err != nil {
		return Decision{}, err
	}
	disks, _ := m.Config["logical_disks"].([]any)
	for i, item := range disks {
		if disk, _ := item.(map[string]any); str(disk["interface_type"]) == "scsi" && s.env.Facts.Drivers.Of(n, "raid").NoSCSI {
			return Decision{}, refuse(op, n, Invalid, "logical_disks[%d] has interface_type scsi, which raid interface %s does not support: wanted sata or sas.", i, n.Interfaces["raid"])
		}
	}
	n.TargetRaidConfig = m.Config
	return s.commit()
}

func (m SetBootMode) apply(s *step) (Decision, error) {
	if err := s.locked(m.MsgName()); err != nil {
		return Decision{}, err
	}
	if !s.management().BootMode {
		return s.bootModeDone(Effect{Mode: m.Mode}, s.unsupportedOutcome("set_boot_mode"))
	}
	if err := s.manageable(m.MsgName(), "set_boot_mode", true); err != nil {
		return Decision{}, err
	}
	return s.beginManagement(VerbBootMode, map[string]any{"target": m.Mode})
}

func (m SetSecureBoot) apply(s *step) (Decision, error) {
	if err := s.locked(m.MsgName()); err != nil {
		return Decision{}, err
	}
	if !s.management().SecureBoot {
		return s.secureBootDone(Effect{On: m.On}, s.unsupportedOutcome("set_secure_boot_state"))
	}
	if err := s.manageable(m.MsgName(), "set_secure_boot_state", true); err != nil {
		return Decision{}, err
	}
	return s.beginManagement(VerbSecureBoot, map[string]any{"target": m.On})
}

// unsupportedOutcome exists because Ironic accepts these requests for any driver and reports the failure in last_error (spec
// ipmi-driver.md section 5).
func (s *step) unsupportedOutcome(feature string) Done {
	return Done{Err: fmt.Sprintf("Driver %s does not support %s (disabled or not implemented).", s.n.Driver, feature)}
}

func bootModeEffect(args map[string]any) Effect {
	return Effect{Kind: SwitchBootMode, Mode: str(args["target"])}
}

func secureBootEffect(args map[string]any) Effect {
	on, _ := args["target"].(bool)
	return Effect{Kind: SwitchSecureBoot, On: on}
}

func (s *step) bootModeDone(e Effect, m Done) (Decision, error) {
	s.n.Intent = nil
	if m.Err != "" { // Ironic's text lacks the closing quote too
		s.fail("conductor", "Failed to change boot mode to '%s: %s", e.Mode, m.Err)
		return s.commit()
	}
	l := m.Learned
	s.n.BootMode = e.Mode
	return s.bootSettingChanged("Boot mode", e.Mode, l != nil && l.BootMode != "" && l.BootMode != e.Mode)
}

func (s *step) secureBootDone(e Effect, m Done) (Decision, error) {
	s.n.Intent = nil
	state := map[bool]string{true: "True", false: "False"}[e.On]
	if m.Err != "" {
		s.fail("conductor", "Failed to change secure_boot state to '%s': %s", state, m.Err)
		return s.commit()
	}
	l := m.Learned
	s.n.SecureBoot = &e.On
	return s.bootSettingChanged("Secure boot", state, l != nil && l.SecureBoot != nil && *l.SecureBoot != e.On)
}

// bootSettingChanged notes the change in the history. A pending change does not reboot the machine, which may run a workload.
func (s *step) bootSettingChanged(setting, value string, pending bool) (Decision, error) {
	text := fmt.Sprintf("%s was set to '%s'.", setting, value)
	if pending {
		text += " The BMC still reports the old value: reboot the machine to apply the change."
	}
	s.history("conductor", text, false)
	return s.commit()
}

// learnBootSettings caches the boot mode and secure boot state that a driver has read.
func (s *step) learnBootSettings(l *Learned) {
	if l != nil {
		s.n.BootMode, s.n.SecureBoot = cmp.Or(l.BootMode, s.n.BootMode), cmp.Or(l.SecureBoot, s.n.SecureBoot)
	}
}
