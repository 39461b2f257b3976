// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raid

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

// What a RAID step can wait for. The texts are stored in its arguments.
const (
	UntilControllers = "controllers shown"
	UntilCreated     = "volume created"
	UntilDeleted     = "volume deleted"
	UntilConverted   = "drives converted"
	UntilNoForeign   = "foreign arrays cleared"
	UntilRAIDMode    = "RAID mode"
)

// NewVolume returns the request that creates a logical disk. If the controller lacks some of its drives, it returns only how many it has.
func (c Controller) NewVolume(d *LogicalDisk) (body resource.Object, found int) {
	var drives []object
	for _, drive := range c.Drives {
		if slices.Contains(d.Drives, drive.Text("Id")) {
			drives = append(drives, object{"@odata.id": drive.Link()})
		}
	}
	if drives == nil || len(drives) != len(d.Drives) {
		return nil, len(drives)
	}
	body = object{"RAIDType": d.level.raidType, "Links": object{"Drives": drives}}
	if d.size > 0 {
		body["CapacityBytes"] = d.size
	}
	if name := d.Text("volume_name"); name != "" {
		body["Name"] = name
	}
	if c.ApplyTime() != "" {
		body["@Redfish.OperationApplyTime"] = c.ApplyTime()
	}
	return body, len(drives)
}

// LogicalDisks returns the volumes as a node's raid_config lists them.
func (v View) LogicalDisks() []any {
	disks := []any{}
	for _, c := range v.Controllers {
		for _, volume := range c.Volumes {
			level := raidType(volume)
			for name, l := range raidLevels {
				if l.raidType == level {
					level = name
				}
			}
			disks = append(disks, map[string]any{
				"id": volume.Text("Id"), "name": volume.Text("Name"), "controller": c.Text("Id"), "size_gb": float64(volume.Capacity() / gibibyte), "raid_level": level,
			})
		}
	}
	return disks
}

// Lacks says what is missing of a result, "" if nothing. A controller that is not shown proves nothing.
func (v View) Lacks(wanted object) string {
	id := wanted.Text("controller")
	c, found := v.Find(id)
	if !found {
		return fmt.Sprintf("controller %.100q is not shown", id)
	}
	switch until := wanted.Text("until"); {
	case until == UntilCreated && !slices.ContainsFunc(c.Volumes, func(o object) bool {
		return !slices.Contains(wanted.Texts("before"), o.Text("Id")) && cmp.Or(o.Text("RAIDType"), wanted.Text("level")) == wanted.Text("level")
	}):
		return fmt.Sprintf("controller %.100q has no new %s volume", id, wanted.Text("level"))
	case until == UntilDeleted && slices.ContainsFunc(c.Volumes, func(o object) bool { return o.Text("Id") == wanted.Text("id") }):
		return fmt.Sprintf("controller %.100q still has volume %.100q", id, wanted.Text("id"))
	case until == UntilConverted && slices.ContainsFunc(c.DrivesIn("NonRAID"), func(d any) bool { return slices.Contains(wanted.Texts("drives"), resource.Text(d)) }):
		return "not all of the drives " + resource.Clip(strings.Join(wanted.Texts("drives"), ", ")) + " are ready for RAID"
	case until == UntilNoForeign && c.DrivesIn("Foreign") != nil:
		return fmt.Sprintf("controller %.100q still has foreign drives", id)
	case until == UntilRAIDMode && c.InHBAMode():
		return fmt.Sprintf("controller %.100q is still in HBA mode", id)
	default:
		return ""
	}
}
