// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// BIOSValues reads the attributes in force and the pending ones. It leaves out the registry, which has megabytes.
func (d driver) BIOSValues(ctx context.Context, n *node.Node) (bmc.BIOSValues, error) {
	return query(ctx, d, n, "get BIOS settings", func(m *machine) (bmc.BIOSValues, error) {
		bios, err := m.bios()
		if err != nil {
			return bmc.BIOSValues{}, err
		}
		pending, err := m.pendingBIOS(bios)
		return bmc.BIOSValues{Current: attributeTexts(bios), Next: attributeTexts(pending)}, err
	})
}

func attributeTexts(o object) map[string]string {
	texts := map[string]string{}
	for name, value := range o.Object("Attributes") {
		texts[name] = resource.Text(value)
	}
	return texts
}
