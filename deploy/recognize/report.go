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

	"ferrite/internal/placeholder"
	"ferrite/internal/prose"
	"ferrite/internal/rootdevice"
	"ferrite/inventory"
	"ferrite/node"
)

// report is what an agent says about which machine it runs on. A zero field is unknown.
type report struct {
	serial string
	bmcs   []netip.Addr
	macs   []string
	disks  rootdevice.Index // the built-in ones with a serial number or WWN of their own
}

// maxParts bounds the cards and disks that are compared, since each disk is compared with all others.
const maxParts = 256

// Members are the members of an inventory that Compare reads.
var Members = []string{"system_vendor", "bmc_address", "bmc_v6address", "interfaces", "disks"}

// read takes a report from an inventory in the agent's layout, which may be nil.
func read(all map[string]any) (r report) {
	vendor, _ := all["system_vendor"].(map[string]any)
	r.serial = placeholder.Drop(node.Text(vendor["serial_number"]))
	for _, key := range []string{"bmc_address", "bmc_v6address"} {
		if ip, err := netip.ParseAddr(node.Text(all[key])); err == nil && !ip.IsUnspecified() {
			r.bmcs = append(r.bmcs, ip.Unmap())
		}
	}
	cards, _ := all["interfaces"].([]any)
	for _, item := range cards[:min(len(cards), maxParts)] {
		card, _ := item.(map[string]any)
		if mac, err := inventory.NormalizeMAC(node.Text(card["mac_address"])); err == nil && !inventory.SharedMAC(mac) {
			r.macs = append(r.macs, mac)
		}
	}
	listed, _ := all["disks"].([]any)
	disks := rootdevice.AgentDisks(listed[:min(len(listed), maxParts)])
	r.disks = rootdevice.NewIndex(disks).BuiltIn()
	return r
}

// mark is the value of AcceptKey for the machine. It is a digest, so that no text of an agent becomes part of a command.
func (r report) mark() string {
	facts := fmt.Sprint(strings.ToLower(r.serial), r.bmcs)
	if r.serial == "" && r.bmcs == nil {
		facts = fmt.Sprint(slices.Sorted(slices.Values(r.macs)))
	}
	return fmt.Sprintf("m-%.5x", sha256.Sum256([]byte(facts)))
}

// String describes the machine to a user.
func (r report) String() string {
	facts := []string{fmt.Sprintf("serial number %.100s", cmp.Or(r.serial, "unknown"))}
	if r.bmcs != nil {
		facts = append(facts, fmt.Sprintf("BMC %.60s", r.bmcs[0]))
	}
	if r.macs != nil {
		facts = append(facts, "card "+r.macs[0])
	}
	if r.disks != nil {
		facts = append(facts, "disk "+rootdevice.Label(r.disks.Disk(0)))
	}
	return prose.Printable(strings.Join(facts, ", "))
}
