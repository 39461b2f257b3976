// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"
	"strings"

	"ferrite/node"
)

// pinBootMode records legacy mode for an instance that has it from the setting alone. A conductor with another setting may take
// the deployment over. A BMC that reports the mode needs no record, and would be changed by one.
func (s *step) pinBootMode() {
	n, d := s.n, s.env.Facts.Drivers
	if d.Of(n, "deploy").Agent && !s.management().BootMode && n.DeployBootMode("") != n.DeployBootMode(s.env.Policy.DefaultBootMode) {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.InstalledModeKey, s.env.Policy.DefaultBootMode)
	}
}

// bootDevice is the device that a part sets; "" = it sets none. Lenovo's UEFI firmware takes an override after the agent's new boot
// entry for damage to its NVRAM, and waits at a restoration screen. It boots that entry by itself.
func (s *step) bootDevice(st node.StepSpec, p node.StepPart) string {
	n := s.n
	installs := st.Is("deploy", "prepare_instance_boot") || st.Is("deploy", "set_boot_to_disk") || n.InstallerHasWritten()
	switch {
	case !slices.Contains(s.env.Facts.BootDevices, p.Boot): // the operator must set it
		return ""
	case !installs || !strings.Contains(strings.ToLower(node.Text(n.Properties["vendor"])), "lenovo") || n.DeployBootMode(s.env.Policy.DefaultBootMode) != "uefi":
		return p.Boot
	case s.management().Reach.Address == "": // there is no BMC to prepare
		return ""
	default:
		return node.KeepBootDevice
	}
}
