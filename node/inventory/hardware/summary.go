// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
)

const maxComponents = node.MaxSummaryFirmware

// Summarized are the members of an inventory that Summarize reads. The others are most of its size.
var Summarized = []string{"system_vendor", "cpu", "memory"}

// Summarize joins a node's records, either of which may be nil. The BMC's names come first, so that inspected machines and others of
// one model have the same. The inventory counts CPUs and memory better.
func Summarize(h *inventory.Hardware, f *inventory.Firmware) *node.Summary {
	h, f = cmp.Or(h, &inventory.Hardware{}), cmp.Or(f, &inventory.Firmware{})
	plate, system := f.Nameplate, h.Inventory["system_vendor"]
	choose := func(bmc, inspected string) string {
		if plate.Board {
			return cmp.Or(label(inspected), label(bmc))
		}
		return cmp.Or(label(bmc), label(inspected))
	}
	model, _, _ := strings.Cut(text(system, "product_name"), " (") // the agent's lshw appends the SKU
	s := &node.Summary{
		Vendor: choose(plate.Vendor, text(system, "manufacturer")), Model: choose(plate.Model, model), Serial: choose(plate.Serial, text(system, "serial_number")),
		CPUs:     cmp.Or(count(h.Inventory, "cpu", "count"), plate.CPUs),
		MemoryMB: cmp.Or(count(h.Inventory, "memory", "physical_mb"), plate.MemoryMB, count(h.Inventory, "memory", "total")>>20),
	}
	s.BoardID, s.PartNumber = label(plate.BoardID), label(plate.PartNumber)
	s.Inventory, s.Partial = node.PackComponents(f.Inventory.Components), f.Inventory.Missing != "" || f.Inventory.Off
	s.Ways, s.ReadAt = f.Inventory.Ways, f.InventoryReadAt
	all := versions(h, f)
	s.Firmware = slices.Clone(all[:min(len(all), maxComponents)])
	return s
}

// versions returns each component once, from the first source that has it, sorted by name.
func versions(h *inventory.Hardware, f *inventory.Firmware) (all []node.FirmwareVersion) {
	add := func(component, version, device string) {
		if component != "" && version != "" {
			all = append(all, node.FirmwareVersion{Component: component, Version: version, Device: device})
		}
	}
	add("bmc", text(f.Nameplate.BMCVersion), "") // the components may date from another driver
	for _, c := range f.Components {
		if !node.IsNIC(c.Component) {
			c.Model = ""
		}
		add(text(c.Component), label(c.CurrentVersion), label(c.Model))
	}
	for _, c := range f.Inventory.Components { // NVIDIA's systems show their BIOS only there
		if node.IsComponent(c.Name) {
			add(c.Name, c.Version, "")
		}
	}
	add("bios", label(h.Inventory, "system_vendor", "firmware", "version"), "")
	slices.SortStableFunc(all, func(a, b node.FirmwareVersion) int { return strings.Compare(a.Component, b.Component) })
	return slices.CompactFunc(all, func(a, b node.FirmwareVersion) bool { return a.Component == b.Component })
}
