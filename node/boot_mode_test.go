// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
)

func TestInstanceCapabilitiesChooseTheBootMode(t *testing.T) {
	for _, capabilities := range []any{
		"a:b, boot_mode:UEFI", `{"a": "b", "boot_mode": "uefi"}`, `{"secure_boot": true}`, map[string]any{"secure_boot": "True", "boot_mode": "bios"},
	} {
		n := Node{BootMode: "bios", InstanceInfo: map[string]any{"capabilities": capabilities, "deploy_boot_mode": "bios"}}
		if got := n.DeployBootMode("bios"); got != "uefi" {
			t.Errorf("%v: got %q, wanted uefi", capabilities, got)
		}
	}
}
