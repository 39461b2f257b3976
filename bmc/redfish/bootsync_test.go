// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"testing"

	"ferrite/node"
)

func TestFlowsSetBootModeAndSecureBoot(t *testing.T) {
	t.Parallel()
	r := newRig(t, "dell")
	boot := func(capabilities, device string) []any {
		r.n.InstanceInfo = map[string]any{"capabilities": capabilities}
		if on, changed := must(r.SetBootDevice(t.Context(), r.n, device, device == "disk", permit)).Internal[instanceSecureBoot]; changed {
			r.n.DriverInternalInfo = map[string]any{instanceSecureBoot: on}
		}
		r.host.SetPower(false)
		r.host.SetPower(true)
		return []any{must(r.BootMode(t.Context(), r.n)), *must(r.SecureBoot(t.Context(), r.n))}
	}
	equal(t, "outside a flow", boot("boot_mode:bios", "disk"), []any{"uefi", false})
	r.n.Intent = &node.Intent{Steps: []node.StepSpec{{Interface: "deploy", Step: "deploy"}}}
	equal(t, "legacy instance", boot("boot_mode:bios", "disk"), []any{"bios", false})
	equal(t, "ramdisk of a secure instance", boot("secure_boot:true", "pxe"), []any{"uefi", false})
	equal(t, "secure instance", boot("secure_boot:true", "disk"), []any{"uefi", true})
	equal(t, "cleaning after it", boot("", "pxe"), []any{"uefi", false})
}
