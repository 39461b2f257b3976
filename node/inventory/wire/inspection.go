// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"net/netip"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Report is the body of POST /v1/continue_inspection.
type Report struct {
	node.ContinueInspection
	MACs []string     // usable addresses of its interfaces, sorted
	BMCs []netip.Addr // addresses of the machine's BMC
	Logs string       // the ramdisk's archive of logs in base64, which does not travel to the node's owner
}

// maxReport bounds what travels to the node's owner, in bytes.
const maxReport = 4 << 20

// ParseReport reads what an agent has collected (spec agent.md section 8).
func ParseReport(body []byte) (Report, error) {
	all, err := DecodeObject(body)
	if err != nil {
		return Report{}, err
	}
	logs, _ := all["logs"].(string)
	if n := len(body) - len(logs); n > maxReport {
		return Report{}, invalid("The inventory and plugin data have %d bytes: wanted at most %d. Use fewer collectors.", n, maxReport)
	}
	r := Report{Logs: logs}
	r.Inventory, _ = all["inventory"].(map[string]any)
	r.PluginData = node.Without(all, "inventory", "logs")
	cards, _ := r.Inventory["interfaces"].([]any)
	if reason, _ := all["error"].(string); reason != "" && len(cards) == 0 { // an unknown collector leaves nothing else
		return Report{}, invalid("Schema error for inventory: wanted a non-empty list of interfaces, but the agent reports %.500q", reason)
	}
	if len(cards) == 0 {
		return Report{}, invalid("Schema error for inventory: wanted an object with a non-empty list of interfaces")
	}
	for i, card := range cards {
		fields, _ := card.(map[string]any)
		address, ok := fields["mac_address"].(string)
		if !ok {
			return Report{}, invalid("Schema error for inventory: interface %d: wanted an object with the string mac_address", i)
		}
		if mac, err := inventory.NormalizeMAC(address); err == nil && !inventory.SharedMAC(mac) {
			r.MACs = append(r.MACs, mac)
		}
	}
	slices.Sort(r.MACs)
	r.MACs = slices.Compact(r.MACs)
	for _, key := range []string{"bmc_address", "bmc_v6address"} {
		address, _ := r.Inventory[key].(string)
		if ip, err := netip.ParseAddr(address); err == nil && !ip.IsUnspecified() {
			r.BMCs = append(r.BMCs, ip.Unmap())
		}
	}
	return r, nil
}
