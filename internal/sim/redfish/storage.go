// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"ferrite/internal/sim"
)

const (
	drives     = 6 // the first two are SSDs
	maxVolumes = 16
)

// raidTypes give the least number of drives, and how many of n drives hold data.
var raidTypes = map[string]struct {
	least int
	data  func(n int) int
}{
	"RAID0": {1, func(n int) int { return n }}, "RAID1": {2, func(int) int { return 1 }}, "RAID5": {3, func(n int) int { return n - 1 }},
	"RAID6": {4, func(n int) int { return n - 2 }}, "RAID10": {4, func(n int) int { return n / 2 }},
}

var volumeTypes = map[string]string{
	"RAID0": "NonRedundant", "RAID1": "Mirrored", "RAID5": "StripedWithParity", "RAID6": "StripedWithParity", "RAID10": "SpannedMirrors",
}

func (v *vendor) storage() string { return v.system + "/Storage/RAID.1" }

func (v *vendor) drivePaths() (paths []string) {
	for i := range drives {
		paths = append(paths, fmt.Sprintf("%s/Drives/Disk.%d", v.storage(), i))
	}
	return paths
}

func driveKind(i int) (bytes int64, media, protocol string) {
	if i < 2 {
		return 480 << 30, "SSD", "SATA"
	}
	return 2000 << 30, "HDD", "SAS"
}

func (v *vendor) storageRoutes(r routes) {
	volumes := v.storage() + "/Volumes"
	r.get(v.system+"/Storage", func(c *call) answer {
		if c.fault == DarkStorage && (!c.machine.Power() || time.Since(c.booted) < c.s.hurried(discoveryTime)) {
			return found(collection())
		}
		return found(collection(v.storage()))
	})
	r.get(v.storage(), func(c *call) answer {
		o := object{"Drives": links(v.drivePaths()...), "Volumes": link(volumes)}
		if c.fault != NoController {
			o["Controllers"] = link(v.storage() + "/Controllers")
		}
		if c.fault != NoController && c.fault != MirrorsOnly {
			o["StorageControllers"] = []object{{"MemberId": "0", "Name": "RAID Controller", "SupportedRAIDTypes": c.levels()}}
		}
		return found(o)
	})
	r.list(v.storage()+"/Controllers", func(c *call) []object { return []object{{"Id": "RAID.1", "SupportedRAIDTypes": c.levels()}} })
	for i, p := range v.drivePaths() {
		size, media, protocol := driveKind(i)
		r.static(p, object{"Model": "Simulated " + media, "CapacityBytes": size, "MediaType": media, "Protocol": protocol, "Status": status("OK")})
	}
	r.list(volumes, func(c *call) []object { return c.volumes })
	r.amend(volumes+"/*", func(c *call, o object) {
		if c.fault == OldVolumes {
			o["VolumeType"] = volumeTypes[text(o, "RAIDType")]
			delete(o, "RAIDType")
		}
	})
	members, when := r[volumes][http.MethodGet], "Immediate"
	if v.staged {
		when = "OnReset"
	}
	r.get(volumes, func(c *call) answer {
		return found(merged(members(c).body, object{"@Redfish.OperationApplyTimeSupport": object{"SupportedValues": []string{when}}}))
	})
	r.post(volumes, (*call).createVolume)
	r.add(http.MethodDelete, volumes+"/*", func(c *call) answer {
		if !slices.ContainsFunc(c.volumes, c.named) {
			return notFound
		}
		return c.changeVolumes(func() { c.volumes = slices.DeleteFunc(c.volumes, c.named) })
	})
}

// levels are the RAID types that the controller builds.
func (c *call) levels() []string {
	switch c.fault {
	case NoController:
		return nil
	case MirrorsOnly:
		return []string{"RAID1"}
	default:
		return slices.Sorted(maps.Keys(raidTypes))
	}
}

func (c *call) changeVolumes(change func()) answer {
	apply := func() {
		c.report(sim.ArraysChanged, "")
		change()
	}
	switch c.fault {
	case RAIDAtReset:
		c.atBoot(apply)
		return notice("iLO.2.24.SystemResetRequired", "The change takes effect at the next boot.")
	case DropsChanges:
		return c.startTask(c.staged, func() {})
	default:
		return c.startTask(c.staged, apply)
	}
}

// membersOf returns the drive numbers of a volume; -1 stands for an unknown drive.
func (c *call) membersOf(volume object) (numbers []int) {
	related, _ := volume["Links"].(object)
	list, _ := related["Drives"].([]any)
	for _, item := range list {
		drive, _ := item.(object)
		numbers = append(numbers, slices.Index(c.drivePaths(), text(drive, "@odata.id")))
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

func (c *call) freeBytes(drive int) int64 {
	free, _, _ := driveKind(drive)
	for _, v := range c.volumes {
		if members := c.membersOf(v); slices.Contains(members, drive) {
			free -= v["CapacityBytes"].(int64) / int64(raidTypes[text(v, "RAIDType")].data(len(members)))
		}
	}
	return free
}

func (c *call) createVolume() answer {
	level := raidTypes[text(c.body, "RAIDType")]
	members := c.membersOf(c.body)
	if !slices.Contains(c.levels(), text(c.body, "RAIDType")) {
		return badValue("RAIDType", c.body["RAIDType"])
	}
	if len(members) < level.least || members[0] < 0 || slices.ContainsFunc(members, func(i int) bool { return c.raidStatus(i) != "Ready" }) {
		return badValue("Drives", members)
	}
	room := c.freeBytes(members[0])
	for _, drive := range members {
		room = min(room, c.freeBytes(drive))
	}
	room *= int64(level.data(len(members)))
	wanted, _ := c.body["CapacityBytes"].(float64)
	size := cmp.Or(int64(wanted), room)
	if size <= 0 || size > room || len(c.volumes) == maxVolumes {
		return badValue("CapacityBytes", size)
	}
	volume := object{"Id": "Volume." + c.newID(), "Name": text(c.body, "Name"), "RAIDType": c.body["RAIDType"], "CapacityBytes": size, "Links": c.body["Links"]}
	return c.changeVolumes(func() { c.volumes = append(c.volumes, volume) })
}
