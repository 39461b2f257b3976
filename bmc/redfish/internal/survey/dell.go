// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"fmt"
	"path"
	"slices"

	"ferrite/node"
)

// dellPXEInterfaces returns the IDs of the interfaces that UEFI boots from; none means that it is not known.
func (s *survey) dellPXEInterfaces() (ids []string) {
	if !s.Dell {
		return nil
	}
	bios, _ := s.Optional(s.System().Link("Bios")) // without it, every port may boot
	for i := 1; i <= 4; i++ {
		if device := fmt.Sprint("PxeDev", i); bios.Text("Attributes", device+"EnDis") == "Enabled" {
			ids = append(ids, bios.Text("Attributes", device+"Interface"))
		}
	}
	return ids
}

// inspectDellSwitches reads the LLDP neighbours from Dell's own collection if the standard ports have none.
func (s *survey) inspectDellSwitches(x *node.Inspection) {
	if !s.Dell || x.PluginData["parsed_lldp"] != nil {
		return
	}
	neighbours := map[string]any{}
	for _, below := range []string{"NetworkPorts", ""} { // newer firmware has moved the collection
		all, _ := s.Members(path.Join(s.System().Link(), below, "Oem/Dell/DellSwitchConnections"))
		for _, c := range all {
			if !slices.Contains([]string{"", "No Link", "Not Supported", "Not Available"}, c.Text("SwitchConnectionID")) {
				neighbours[c.Text("FQDD")] = pick(c, "switch_chassis_id=SwitchConnectionID switch_port_id=SwitchPortConnectionID")
				x.PluginData["parsed_lldp"] = neighbours
			}
		}
	}
}
