// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"time"

	"ferrite/node"
)

// Part is a kind of device that an inspection can fail to list.
type Part string

// The parts, by their names in the API.
const (
	PartDisks        Part = "disks"
	PartNICs         Part = "nics"
	PartAccelerators Part = "accelerators"
)

// Keys of the plugin data that Ferrite writes.
const (
	GPUsKey    = "gpus"          // what a BMC shows, each with vendor, model and pci_id
	UnknownKey = "unknown_parts" // parts of which the machine may have more than the inventory lists
	earlierKey = "earlier_parts" // for each of those, what the last inspection that could read it has found
)

// partKeys are the keys that hold each part, in the inventory or in the plugin data.
var partKeys = map[Part][]string{
	PartDisks:        {"disks", "storage_controllers"},
	PartNICs:         {"interfaces", "parsed_lldp"},
	PartAccelerators: {"pci_devices", GPUsKey},
}

// ByBMC reports whether a BMC has made the inventory, and no agent.
func (h *Hardware) ByBMC() bool { return h.Inventory["storage_controllers"] != nil }

// Lists reports whether the inspection has listed all of a part, so that an empty list means none.
func (h *Hardware) Lists(part Part) bool {
	if unknown, _ := h.PluginData[UnknownKey].([]any); slices.Contains(unknown, any(string(part))) {
		return false
	}
	switch part {
	case PartDisks:
		return h.Inventory["disks"] != nil
	case PartNICs:
		interfaces, _ := h.Inventory["interfaces"].([]any)
		return len(interfaces) > 0
	default:
		if h.ByBMC() { // earlier releases looked only at its PCI devices
			return h.PluginData[GPUsKey] != nil
		}
		return h.Inventory["pci_devices"] != nil || h.PluginData["pci_devices"] != nil
	}
}

// Best returns the record to describe a part by: h, or what it has kept from an earlier inspection because it could not list the part.
func (h *Hardware) Best(part Part) *Hardware {
	all, _ := h.PluginData[earlierKey].(map[string]any)
	kept, found := all[string(part)].(map[string]any)
	if !found {
		return h
	}
	earlier := &Hardware{}
	earlier.Inventory, _ = kept["inventory"].(map[string]any)
	earlier.PluginData, _ = kept["plugin_data"].(map[string]any)
	at, _ := kept["inspected_at"].(string)
	earlier.CreatedAt, _ = time.Parse(time.RFC3339, at) // zero is unknown
	return earlier
}

// WithEarlierParts returns h's plugin data with the parts that h could not list and previous, which may be nil, could. Nothing is kept of
// a machine with another serial number.
func (h *Hardware) WithEarlierParts(previous *Hardware) map[string]any {
	plugin := node.Without(h.PluginData, earlierKey)
	if previous == nil || differ(h.serial(), previous.serial()) {
		return plugin
	}
	all := map[string]any{}
	for part, keys := range partKeys {
		if best := previous.Best(part); !h.Lists(part) && best.Lists(part) {
			all[string(part)] = map[string]any{
				"inventory": only(best.Inventory, keys), "plugin_data": only(best.PluginData, keys), "inspected_at": best.CreatedAt.Format(time.RFC3339),
			}
		}
	}
	if len(all) == 0 {
		return plugin
	}
	return node.With(plugin, earlierKey, any(all))
}

func (h *Hardware) serial() string {
	vendor, _ := h.Inventory["system_vendor"].(map[string]any)
	serial, _ := vendor["serial_number"].(string)
	return serial
}

func only(from map[string]any, keys []string) map[string]any {
	out := map[string]any{}
	for _, key := range keys {
		if from[key] != nil {
			out[key] = from[key]
		}
	}
	return out
}
