// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export

import (
	"slices"
	"strings"

	"ferrite/node/enroll"
)

// addForUpdate completes a row with its stamp, and with the columns of a bond or a VLAN.
func addForUpdate(row, n map[string]any, ports []Port) {
	var macs []string
	for _, port := range ports {
		macs = append(macs, port.address)
	}
	row[enroll.StampColumn] = enroll.Stamp(n, macs, textOf(row["in_use"]))
	columns, _ := enroll.AddressColumns(objectOf(n["network_data"]))
	if columns["bond"]+columns["vlan"] == "" || row["network_data"] != nil {
		return
	}
	if slices.ContainsFunc(strings.Fields(columns["bond"]), func(mac string) bool { return !slices.Contains(macs, mac) }) { // enrolling knows only the ports
		row["ip"], row["gateway"], row["dns"], row["ip_mac"], row["network_data"] = nil, nil, nil, nil, n["network_data"]
		return
	}
	row["bond"], row["bond_mode"], row["vlan"] = columns["bond"], columns["bond_mode"], columns["vlan"]
	if columns["bond"] != "" {
		row["ip_mac"] = nil
	}
}
