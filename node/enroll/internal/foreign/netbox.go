// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package foreign

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// netBoxNotes has the headings of the device table and the keys of the REST API.
var netBoxNotes = map[string]string{
	"site": "extra.site", "location": "extra.location", "rack": "extra.rack", "role": "extra.role", "device_role": "extra.role",
	"tenant": "extra.tenant", "manufacturer": "extra.manufacturer", "type": "extra.model", "device_type": "extra.model",
	"serial": "extra.serial", "serial_number": "extra.serial", "asset_tag": "extra.asset_tag", "id": "extra.netbox_id",
}

// netBoxFree are the statuses of devices that have not entered service. One that is offline or has failed may still hold data.
var netBoxFree = []string{"planned", "staged", "inventory"}

// netBox translates the CSV export of devices, or an answer of /api/dcim/devices/.
func netBox(entries []Object) []Machine {
	machines, roles := each(netBoxDevice)(entries), map[string]bool{}
	for _, m := range machines {
		if role := text(m.Values, "extra.role"); role != "" {
			roles[role] = true
		}
	}
	if names := slices.Sorted(maps.Keys(roles)); len(names) > 1 {
		machines[0].warn("the devices have the roles %.120s: export only servers, because each OOB IP is taken for a BMC", strings.Join(names, ", "))
	}
	return machines
}

// netBoxText reads a cell of the table, or the object that the API has in its place.
func netBoxText(v any) string {
	return cmp.Or(text(v), text(v, "address"), text(v, "name"), text(v, "model"), text(v, "value"))
}

func netBoxUse(device Object) string {
	status := netBoxText(device["status"])
	if slices.Contains(netBoxFree, strings.ToLower(status)) {
		return ""
	}
	return fmt.Sprintf("%.40s in NetBox", cmp.Or(status, "no status"))
}

func netBoxDevice(m *Machine) {
	take := func(key string) string { return netBoxText(m.take(key)) }
	take("status") // netBoxUse reads it
	m.set("bmc", take("oob_ip"))
	if m.Values["bmc"] == nil && m.Values["driver_info.redfish_address"] == nil {
		m.leaveOut("the device has no OOB IP: export all columns, or map the one with the BMC's address to bmc")
		return
	}
	for _, key := range slices.Sorted(maps.Keys(netBoxNotes)) {
		m.set(netBoxNotes[key], take(key))
	}
	m.set("serial", m.Values["extra.serial"])
	unit := strings.ReplaceAll(cmp.Or(take("position_(u)"), take("position")), ",", ".")
	m.set("extra.unit", strings.TrimSuffix(unit, ".0"))
	m.set("extra.netbox_owner", take("owner")) // here, an owner is a project with access to the node
	both := cmp.Or(take("ipv4_address"), take("primary_ip4")) + " " + cmp.Or(take("ipv6_address"), take("primary_ip6"))
	column := "ip"
	if m.Values["mac"] == nil { // devices have none, unless a custom field adds it
		column = "extra.ip"
	}
	m.set(column, cmp.Or(strings.TrimSpace(both), take("ip_address"), take("primary_ip")))
}
