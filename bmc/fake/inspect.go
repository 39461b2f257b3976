// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"cmp"

	"ferrite/node"
)

// inspection describes a machine without hardware. It changes neither properties nor ports, but inspection rules run, and clients
// that inspect until there is an inventory, as Metal3 does, get one. Published rules use bmc_address without a guard.
func inspection(n *node.Node) *node.Inspection {
	arch, _ := n.Properties["cpu_arch"].(string)
	return &node.Inspection{Inventory: map[string]any{
		"hostname": n.Name, "bmc_address": nil, "interfaces": []any{}, "disks": []any{},
		"cpu":           map[string]any{"architecture": cmp.Or(arch, "x86_64"), "count": 0.0, "flags": []any{}},
		"memory":        map[string]any{"physical_mb": 0.0, "total": 0.0},
		"system_vendor": map[string]any{"manufacturer": "Ferrite", "product_name": "fake-hardware", "serial_number": n.UUID},
	}}
}
