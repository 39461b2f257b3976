// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"strings"
)

// Capability returns the lower-case value of a capability in properties or instance_info. Clients write them as an object, as its
// JSON text, or as "a:1,b:2".
func Capability(field map[string]any, key string) (value string) {
	if object, _ := field["capabilities"].(map[string]any); object[key] != nil {
		value = fmt.Sprint(object[key])
	}
	const punctuation = "{}\" \t\r\n"
	for pair := range strings.SplitSeq(Text(field["capabilities"]), ",") {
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
		Capability(n.InstanceInfo, "boot_mode"), Text(n.InstanceInfo[InstalledModeKey]),
		Capability(n.Properties, "boot_mode"), Text(n.DriverInternalInfo[InstalledModeKey]),
	))
}

// DeployBootMode is the node's one boot mode, for boot flags, checks, CDs and the agent alike: the requested one, else the one that the
// BMC reported, else fallback, which is the setting deploy.default_boot_mode.
func (n *Node) DeployBootMode(fallback string) string {
	return cmp.Or(n.RequestedBootMode(), n.BootMode, fallback, "uefi")
}

// InstalledModeKey is the key of a boot mode in instance_info and driver_internal_info. A tear down removes both.
const InstalledModeKey = "deploy_boot_mode"

// BootIsForInstance reports whether the boot device that is being set starts the instance, and not an agent. Persistence says so only
// outside the steps of a flow, since force_persistent_boot_device overrides it.
func (n *Node) BootIsForInstance(persistent bool) bool {
	if i := n.Intent; i != nil && len(i.Steps) > 0 {
		if p, _ := i.CurrentPart(); p.Boot != "" {
			return p.Persist
		}
	}
	return persistent
}

// KeepBootDevice stands for the boot device in a flow that wants no override. The driver still sets the instance's boot mode and secure
// boot, and forgets a device that it would set again at each power on.
const KeepBootDevice = "unchanged"
