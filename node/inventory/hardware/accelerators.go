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

const nvidia, amd = "10de", "1002"

var pciVendors = map[string]string{nvidia: "NVIDIA", amd: "AMD", "8086": "Intel", "10ee": "Xilinx", "1da3": "Habana Labs"}

// accelerators are the GPUs that a BMC has shown. Other PCI devices count if their class fits, or if the hook of that name has put them
// into the node's properties.
func accelerators(n *node.Node, h *inventory.Hardware) []Accelerator {
	hex := func(v any, key string) string { return strings.TrimPrefix(strings.ToLower(text(v, key)), "0x") }
	models := map[string]string{}
	for _, x := range list(n.Properties, "accelerators") {
		models[hex(x, "vendor_id")+":"+hex(x, "device_id")] = cmp.Or(text(x, "device_info"), text(x, "type"))
	}
	all, shown := gpus(h)
	for _, x := range slices.Concat(list(h.Inventory, "pci_devices"), list(h.PluginData, "pci_devices")) {
		vendor := hex(x, "vendor_id")
		id := vendor + ":" + hex(x, "product_id")
		if shown[id] || shown[vendor] {
			continue
		}
		if model, known := models[id]; known || accelerates(hex(x, "class"), vendor) {
			all = append(all, Accelerator{Vendor: pciVendors[vendor], Model: model, PCIID: id, PCIAddress: text(x, "bus")})
		}
	}
	return all
}

// gpus returns the GPUs that a BMC has shown, and the PCI IDs that they cover: their own, or else all of their vendor.
func gpus(h *inventory.Hardware) (all []Accelerator, shown map[string]bool) {
	all, shown = []Accelerator{}, map[string]bool{}
	for _, x := range list(h.PluginData, inventory.GPUsKey) {
		g := Accelerator{Vendor: text(x, "vendor"), Model: text(x, "model"), PCIID: text(x, "pci_id")}
		for id, name := range pciVendors {
			if strings.HasPrefix(g.PCIID, id) || strings.HasPrefix(strings.ToLower(g.Vendor), strings.ToLower(name)) {
				g.Vendor, g.Model = name, strings.TrimPrefix(g.Model, name+" ")
				shown[cmp.Or(g.PCIID, id)] = true
			}
		}
		if g.PCIID == "" && len(shown) == 0 { // it may be any GPU among the PCI devices
			shown[nvidia], shown[amd] = true, true
		}
		all = append(all, g)
	}
	return all, shown
}

// accelerates judges by the PCI class. Every server has a VGA controller for its console, so only NVIDIA's count.
func accelerates(class, vendor string) bool {
	const vga, threeD, otherDisplay, coprocessor, processing = "0300", "0302", "0380", "0b40", "1200"
	class = class[:min(len(class), 4)]
	return slices.Contains([]string{threeD, otherDisplay, coprocessor, processing}, class) || class == vga && vendor == nvidia
}
