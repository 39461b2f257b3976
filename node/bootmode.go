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
		Capability(n.InstanceInfo, "boot_mode"), str(n.InstanceInfo["deploy_boot_mode"]),
		Capability(n.Properties, "boot_mode"), str(n.DriverInternalInfo["deploy_boot_mode"]),
	))
}

// DeployBootMode is the boot mode that an instance is installed for: the requested one, else the one that the BMC reported, else UEFI.
func (n *Node) DeployBootMode() string { return cmp.Or(n.RequestedBootMode(), n.BootMode, "uefi") }
