// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// Quirks are the deviations that a BMC's answers do not reveal. The driver detects all others.
const (
	bootFull    = "bootfull"    // a boot change needs target, enabled and mode together
	bootEnabled = "bootenabled" // enabled is needed even if unchanged, and a boot change resets the mode
	usbCD       = "usbcd"       // the virtual CD boots as UsbCd
	onceOnly    = "onceonly"    // a continuous override does not work
)

var allQuirks = []string{bootFull, bootEnabled, usbCD, onceOnly}

// vendorQuirks are found by a word of the vendor's name.
var vendorQuirks = []struct{ word, quirk, exceptModel string }{
	{"ami", bootFull, ""},
	{"megatrends", bootFull, ""},
	{"asrockrack", bootFull, ""},
	{"redfish_compatible", bootFull, ""},
	{"supermicro", bootEnabled, ""},
	{"supermicro", usbCD, "ars-111gl-nhr"},
}

func words(s string) []string {
	return strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

func (m *machine) vendorWords() []string {
	return words(resource.Text(m.node.Properties["vendor"]) + " " + m.client.Vendor() + " " + m.system.Text("Manufacturer"))
}

func (m *machine) has(quirk string) bool {
	names := m.vendorWords()
	for _, v := range vendorQuirks {
		if v.quirk == quirk && slices.Contains(names, v.word) && (v.exceptModel == "" || !strings.EqualFold(m.system.Text("Model"), v.exceptModel)) {
			return true
		}
	}
	return slices.Contains(m.quirks, quirk)
}

// Vendor returns the vendor of the service, or else the manufacturer of the system.
func (d driver) Vendor(ctx context.Context, n *node.Node) (string, error) {
	return query(ctx, d, n, "get vendor", func(m *machine) (string, error) {
		return strings.ToLower(resource.Clip(cmp.Or(m.client.Vendor(), m.system.Text("Manufacturer")))), nil
	})
}
