// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drivers

import (
	"ferrite/bmc"
	"ferrite/node"
)

// manual declares the hardware type of machines without a usable BMC: a person switches them and chooses what they boot.
func manual() bmc.Descriptor {
	t := bmc.HardwareType("manual-management", map[string][]string{
		"power": {"fake"}, "management": {"noop", "fake"}, "deploy": {"direct", "autodetect", "ramdisk", "bootc", "custom-agent", "noop"},
	})
	t.Manual = true
	return bmc.Descriptor{Types: []node.HardwareType{t}}
}
