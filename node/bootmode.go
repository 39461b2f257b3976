// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Capability returns the lower-case value of a capability in properties or instance_info. Clients write them as an object, as its
// JSON text, or as "a:1,b:2".
func Capability(field map[string]any, key string) (value string) {
	if object, _ := field["capabilities"].(map[string]any); object[key] != nil {
		value = fmt.Sprint(object[key])
	}
	const punctuation = "{}\" \t\r\n"
	for pair := range strings.SplitSeq(str(field["capabilities"]), ",") {
		if k, v, _ := strings.Cut(pair, ":"); strings.Trim(k, punctuation) == key && strings.Trim(v, punctuation) != "null" {
			value = strings.Trim(v, punctuation)
		}
	}
	return strings.ToLower(value)
}

// WantsSecureBoot reports whether the instance asks for secure boot.
func (n *Node) WantsSecureBoot() bool { return Capability(n.InstanceInfo, "secure_boot") == "true" }

// RequestedBootMode is the first mode that the places of spec ipmi-driver.md section 4 name; "" = none does.
func (n *Node) RequestedBootMode() string {
	if n.WantsSecureBoot() {
		return "uefi"
	}
	return strings.ToLower(cmp.Or(
		Capability(n.InstanceInfo, "boot_mode"), str(n.InstanceInfo[installedMode]),
		Capability(n.Properties, "boot_mode"), str(n.DriverInternalInfo[installedMode]),
	))
}

// DeployBootMode is the node's one boot mode, for boot flags, checks, CDs and the agent alike: the requested one, else the one that the
// BMC reported, else fallback, which is the setting deploy.default_boot_mode.
func (n *Node) DeployBootMode(fallback string) string {
	return cmp.Or(n.RequestedBootMode(), n.BootMode, fallback, "uefi")
}

// installedMode is the key of a boot mode in instance_info and driver_internal_info. A tear down removes both.
const installedMode = "deploy_boot_mode"

// pinBootMode records legacy mode for an instance that has it from the setting alone. A conductor with another setting may take
// the deployment over. A BMC that reports the mode needs no record, and would be changed by one.
func (s *step) pinBootMode() {
	n, d := s.n, s.env.Facts.Drivers
	if d.Of(n, "deploy").Agent && !s.management().BootMode && n.DeployBootMode("") != n.DeployBootMode(s.env.Policy.DefaultBootMode) {
		n.DriverInternalInfo = With(n.DriverInternalInfo, installedMode, s.env.Policy.DefaultBootMode)
	}
}

// BootIsForInstance reports whether the boot device that is being set starts the instance, and not an agent. Persistence says so only
// outside the steps of a flow, since force_persistent_boot_device overrides it.
func (n *Node) BootIsForInstance(persistent bool) bool {
	if i := n.Intent; i != nil && len(i.Steps) > 0 {
		if p, _ := i.part(); p.boot != "" {
			return p.persist
		}
	}
	return persistent
}

// KeepBootDevice stands for the boot device in a flow that wants no override. The driver still sets the instance's boot mode and secure
// boot, and forgets a device that it would set again at each power on.
const KeepBootDevice = "unchanged"

// bootDevice is the device that a part sets; "" = it sets none. Lenovo's UEFI firmware takes an override after the agent's new boot
// entry for damage to its NVRAM, and waits at a restoration screen. It boots that entry by itself.
func (s *step) bootDevice(st StepSpec, p part) string {
	n := s.n
	installs := st.is("deploy", "prepare_instance_boot") || st.is("deploy", "set_boot_to_disk") || n.installerHasWritten()
	switch {
	case !slices.Contains(s.env.Facts.BootDevices, p.boot): // the operator must set it
		return ""
	case !installs || !strings.Contains(strings.ToLower(str(n.Properties["vendor"])), "lenovo") || n.DeployBootMode(s.env.Policy.DefaultBootMode) != "uefi":
		return p.boot
	case s.management().Reach.Address == "": // there is no BMC to prepare
		return ""
	default:
		return KeepBootDevice
	}
}
