// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/inspect"
)

func TestOptionalInspectionHooks(t *testing.T) {
	t.Parallel()
	file := t.TempDir() + "/accelerators.yaml"
	for text, want := range map[string]string{"": "has no devices", "pci_devices: 1": "wanted a YAML list", "pci_devices: [{vendor_id: a}]": "device 1 needs"} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		require.ErrorContains(t, readAccelerators(&inspect.Config{AcceleratorsFile: file}), want)
	}
	require.NoError(t, os.WriteFile(file, []byte("pci_devices: [{vendor_id: 10de, device_id: [1eb8, 0710], type: GPU}]"), 0o600))
	r := newFlowRig(t, 1, func(c *Config) {
		c.Inspect.Hooks = []string{"$default_hooks", "accelerators", "raid-device", "physical-network"}
		c.Inspect.AcceleratorsFile, c.Inspect.Networks = file, []string{"192.0.2.0/24:rack7"}
	})
	const report = `{"inventory":{"interfaces":[{"name":"eth0","mac_address":"02:00:00:00:00:07","ipv4_address":"192.0.2.7"}],"disks":[%s]},
"pci_devices":[{"vendor_id":"10de","product_id":"0710","bus":"0000:3b:00.0"},{"vendor_id":"8086","product_id":"0710"}]}`
	r.awaitingInventory("gpu", "02:00:00:00:00:07")
	r.want(202, "POST", "continue_inspection", fmt.Sprintf(report, `{"serial":"A"}`))
	r.settles("gpu", "manageable")
	r.want(200, "GET", "nodes/gpu", "", `"pci_address":"0000:3b:00.0"`, `"device_id":"0710"`, `"type":"GPU"`)
	r.want(200, "GET", "ports/detail", "", `"physical_network":"rack7"`)
	r.move("gpu", "inspect", "", "inspect wait")
	r.want(202, "POST", "continue_inspection", fmt.Sprintf(report, `{"serial":"A"},{"serial":"B"}`))
	r.settles("gpu", "manageable", `"root_device":{"serial":"B"}`)
}
