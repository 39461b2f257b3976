// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"

	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

func words(s string) []string {
	return strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

func (m *machine) vendorWords() []string {
	return words(resource.Text(m.node.Properties["vendor"]) + " " + m.client.Vendor() + " " + m.system.Text("Manufacturer"))
}

// has reports whether the table of vendors, or the node's redfish_quirks, gives the BMC a quirk.
func (m *machine) has(q quirks.Quirk) bool {
	b := quirks.BMC{Vendor: m.vendorWords(), Model: m.system.Text("Model"), Manager: func() object {
		manager, _ := m.hasty().Optional(m.managerPaths()...) // without it, the BMC gets the standard's requests
		return manager
	}}
	return slices.Contains(m.quirks, string(q)) || b.Has(q)
}

// Vendor returns the vendor of the service, or else the manufacturer of the system.
func (d driver) Vendor(ctx context.Context, n *node.Node) (string, error) {
	return query(ctx, d, n, "get vendor", func(m *machine) (string, error) {
		return strings.ToLower(resource.Clip(cmp.Or(m.client.Vendor(), m.system.Text("Manufacturer")))), nil
	})
}
