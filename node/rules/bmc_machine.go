// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"reflect"

	"ferrite/node"
)

// onSetRaidConfig stores the target, which requires a raid interface (spec conductor-rpc.md, set_target_raid_config). It emits no notification.
func (s *step) onSetRaidConfig(m node.SetRaidConfig) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	if i := n.Interfaces["raid"]; node.Absent(i) {
		return node.Decision{}, node.Refuse(op, n, node.NotFound, "Driver %s does not support raid (disabled or not implemented): its raid interface is %q.", n.Driver, i)
	}
	if err := s.locked(op); err != nil {
		return node.Decision{}, err
	}
	disks, _ := m.Config["logical_disks"].([]any)
	for i, item := range disks {
		if disk, _ := item.(map[string]any); node.Text(disk["interface_type"]) == "scsi" && s.env.Facts.Drivers.Of(n, "raid").NoSCSI {
			return node.Decision{}, node.Refuse(op, n, node.Invalid, "logical_disks[%d] has interface_type scsi, which raid interface %s does not support: wanted sata or sas.", i, n.Interfaces["raid"])
		}
	}
	n.TargetRaidConfig = m.Config
	return s.commit()
}

func (s *step) onSetBootMode(m node.SetBootMode) (node.Decision, error) {
	if err := s.locked(m.MsgName()); err != nil {
		return node.Decision{}, err
	}
	if !s.management().BootMode {
		return s.bootModeDone(node.Effect{Mode: m.Mode}, s.unsupportedOutcome("set_boot_mode"))
	}
	if err := s.manageable(m.MsgName(), "set_boot_mode", true); err != nil {
		return node.Decision{}, err
	}
	return s.beginManagement(node.VerbBootMode, map[string]any{"target": m.Mode})
}

func (s *step) onSetSecureBoot(m node.SetSecureBoot) (node.Decision, error) {
	if err := s.locked(m.MsgName()); err != nil {
		return node.Decision{}, err
	}
	if !s.management().SecureBoot {
		return s.secureBootDone(node.Effect{On: m.On}, s.unsupportedOutcome("set_secure_boot_state"))
	}
	if err := s.manageable(m.MsgName(), "set_secure_boot_state", true); err != nil {
		return node.Decision{}, err
	}
	return s.beginManagement(node.VerbSecureBoot, map[string]any{"target": m.On})
}

// unsupportedOutcome exists because Ironic accepts these requests for any driver and reports the failure in last_error (spec
// ipmi-driver.md section 5).
func (s *step) unsupportedOutcome(feature string) node.Done {
	return node.Done{Err: fmt.Sprintf("Driver %s does not support %s (disabled or not implemented).", s.n.Driver, feature)}
}

func bootModeEffect(args map[string]any) node.Effect {
	return node.Effect{Kind: node.SwitchBootMode, Mode: node.Text(args["target"])}
}

func secureBootEffect(args map[string]any) node.Effect {
	on, _ := args["target"].(bool)
	return node.Effect{Kind: node.SwitchSecureBoot, On: on}
}

func (s *step) bootModeDone(e node.Effect, m node.Done) (node.Decision, error) {
	s.n.Intent = nil
	if m.Err != "" { // Ironic's text lacks the closing quote too
		s.fail("conductor", "Failed to change boot mode to '%s: %s", e.Mode, m.Err)
		return s.commit()
	}
	l := m.Learned
	s.n.BootMode = e.Mode
	return s.bootSettingChanged("Boot mode", e.Mode, l != nil && l.BootMode != "" && l.BootMode != e.Mode)
}

func (s *step) secureBootDone(e node.Effect, m node.Done) (node.Decision, error) {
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
func (s *step) bootSettingChanged(setting, value string, pending bool) (node.Decision, error) {
	text := fmt.Sprintf("%s was set to '%s'.", setting, value)
	if pending {
		text += " The BMC still reports the old value: reboot the machine to apply the change."
	}
	s.history("conductor", text, false)
	return s.commit()
}

// learnBootSettings caches the boot mode and secure boot state that a driver has read.
func (s *step) learnBootSettings(l *node.Learned) {
	if l != nil {
		s.n.BootMode, s.n.SecureBoot = cmp.Or(l.BootMode, s.n.BootMode), cmp.Or(l.SecureBoot, s.n.SecureBoot)
	}
}

func (s *step) onSetIndicator(m node.SetIndicator) (node.Decision, error) {
	if err := s.manageable(m.MsgName(), "set_indicator_state", s.management().Indicators); err != nil {
		return s.d, err
	}
	s.d.Wait = true
	return s.beginManagement(node.VerbIndicator, map[string]any{"name": m.Name, "state": m.State})
}

func indicatorEffect(args map[string]any) node.Effect {
	return node.Effect{Kind: node.SwitchIndicator, Device: node.Text(args["name"]), Mode: node.Text(args["state"])}
}

func (s *step) indicatorDone(e node.Effect, m node.Done) (node.Decision, error) {
	if m.Err == "" {
		s.recordSetting(node.RecordedIndicatorsKey, e.Device, e.Mode)
	}
	return s.managementDone(m)
}

// learnRAID records a RAID configuration. Its root volume becomes the disk that images are written to.
func (s *step) learnRAID(config map[string]any) {
	n := s.n
	if old := rootVolume(n.RaidConfig)["root_device_hint"]; old != nil && reflect.DeepEqual(old, n.Properties["root_device"]) {
		n.Properties = node.Without(n.Properties, "root_device") // that volume may be gone
	}
	n.RaidConfig = config
	root := rootVolume(config)
	if hint, ok := root["root_device_hint"].(map[string]any); ok {
		n.Properties = node.With(n.Properties, "root_device", hint)
	}
	if gb, ok := root["size_gb"].(float64); ok && gb > 0 {
		n.Properties = node.With(n.Properties, "local_gb", gb)
	}
}

func rootVolume(config map[string]any) map[string]any {
	disks, _ := config["logical_disks"].([]any)
	for _, item := range disks {
		if disk, _ := item.(map[string]any); disk["is_root_volume"] == true {
			return disk
		}
	}
	return nil
}
