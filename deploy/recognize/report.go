// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recognize

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/placeholder"
	"ferrite/node/rootdevice"
)

// report is what an agent says about which machine it runs on. A zero field is unknown.
type report struct {
	node.AgentIdentity
	macs  []string
	disks node.Disks
}

const (
	maxCards  = 256
	maxSerial = 100 // in characters
)

// Members are the members of an inventory that Compare reads.
var Members = []string{"system_vendor", "bmc_address", "bmc_v6address", "interfaces", "disks"}

// read takes a report from an inventory in the agent's layout, which may be nil.
func read(all map[string]any) (r report) {
	vendor, _ := all["system_vendor"].(map[string]any)
	r.Serial = fmt.Sprintf("%.*s", maxSerial, placeholder.Drop(node.Text(vendor["serial_number"])))
	r.BMC, r.BMCv6 = address(all["bmc_address"]), address(all["bmc_v6address"])
	cards, _ := all["interfaces"].([]any)
	for _, item := range cards[:min(len(cards), maxCards)] {
		card, _ := item.(map[string]any)
		if mac, err := inventory.NormalizeMAC(node.Text(card["mac_address"])); err == nil && !inventory.SharedMAC(mac) {
			r.macs = append(r.macs, mac)
		}
	}
	listed, _ := all["disks"].([]any)
	r.disks = node.DisksOf(listed)
	return r
}

// address returns an IP address in its usual spelling; "" = the value is none.
func address(value any) string {
	ip, err := netip.ParseAddr(node.Text(value))
	if err != nil || ip.IsUnspecified() {
		return ""
	}
	return ip.Unmap().WithZone("").String()
}

// mark stands for the machine in an acceptance. It is a digest, so that no text of an agent becomes part of a command.
func (r report) mark() string {
	facts := fmt.Sprint(strings.ToLower(r.Serial), r.BMCs())
	if r.Serial == "" && r.BMCs() == nil {
		facts = fmt.Sprint(slices.Sorted(slices.Values(r.macs)))
	}
	return fmt.Sprintf("m-%.5x", sha256.Sum256([]byte(facts)))
}

// String describes the machine to a user.
func (r report) String() string {
	facts := []string{fmt.Sprintf("serial number %.100s", cmp.Or(r.Serial, "unknown"))}
	if r.BMCs() != nil {
		facts = append(facts, fmt.Sprintf("BMC %.60s", r.BMCs()[0]))
	}
	if r.macs != nil {
		facts = append(facts, "card "+r.macs[0])
	}
	if disks := rootdevice.AgentDisks(r.disks.Devices()); len(disks) > 0 {
		facts = append(facts, "disk "+rootdevice.Label(disks[0]))
	}
	return prose.Printable(strings.Join(facts, ", "))
}
