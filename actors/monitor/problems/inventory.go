// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/health"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
)

func editionOf(n *node.Node) (e health.Edition) {
	if e.MemoryMB = n.Summary().MemoryMB; !n.InspectionFinishedAt.IsZero() {
		e.Inspected = n.InspectionFinishedAt.UnixNano()
	}
	return e
}

// counted are the members of an inventory and its plugin data that inventoryOf needs. The others are most of its size.
var counted = []string{"system_vendor", "memory", "disks", "storage_controllers", "pci_devices", inventory.GPUsKey, inventory.UnknownKey}

// inventoryOf counts the memory, disks and GPUs of a node's last inventory.
func inventoryOf(store persistence.Store, n *node.Node) *health.Inventory {
	h := store.StoredMembers(n.UUID, counted...)
	inspected := h != nil
	d := hardware.Describe(n, h, nil, nil)
	d.Serial, d.MemoryMB = cmp.Or(n.Summary().Serial, d.Serial), cmp.Or(n.Summary().MemoryMB, d.MemoryMB) // it includes the BMC's nameplate
	all, basis := &health.Inventory{Edition: editionOf(n), Serial: d.Serial, Counts: map[health.Kind]health.Count{}}, "bmc"
	if inspected && !h.ByBMC() {
		basis = "agent"
	}
	if d.MemoryMB > 0 && (basis == "bmc" || listsModules(h)) {
		all.Counts[health.Memory] = health.Count{Basis: basis, Amount: d.MemoryMB}
	}
	if inspected && h.Lists(inventory.PartAccelerators) {
		all.Counts[health.GPU] = health.Count{Basis: basis, Amount: len(d.Accelerators)}
	}
	if inspected && h.Lists(inventory.PartDisks) {
		disks := health.Count{Basis: basis}
		if volumes := n.RaidConfig["logical_disks"]; volumes != nil && basis == "agent" {
			layout, _ := json.Marshal(volumes) // it came from JSON
			disks.Basis = fmt.Sprintf("agent with RAID %08x", crc32.ChecksumIEEE(layout))
		}
		for _, disk := range d.Disks {
			if comesAndGoes(disk) {
				continue
			}
			if disks.Amount++; disk.Serial != "" {
				disks.Serials = append(disks.Serials, disk.Serial)
			}
		}
		all.Counts[health.Disk] = disks
	}
	return all
}

// listsModules reports whether an agent has added up the memory modules. Otherwise it knows only what the kernel may use, which is less.
func listsModules(h *inventory.Hardware) bool {
	memory, _ := h.Inventory["memory"].(map[string]any)
	megabytes, _ := strconv.ParseFloat(fmt.Sprint(memory["physical_mb"]), 64)
	return megabytes > 0
}

// comesAndGoes reports whether a disk is no part of the machine: a stick, a network disk, or a software array that a tenant has left.
func comesAndGoes(d hardware.Disk) bool {
	return rootdevice.External(map[string]any{"tran": d.Transport}) || strings.HasPrefix(d.Name, "/dev/md") || strings.HasPrefix(d.Name, "/dev/dm-")
}
