// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"net/http"
	"slices"

	"ferrite/internal/sim"
)

const dellLifecycle = "/Oem/Dell/DellLCService"

// dellState is what Dell's extensions have changed.
type dellState struct {
	virtualCD bool // the manager's attributes have chosen the boot device
	raidMode  bool
	prepared  [drives]bool
	readyBoot int // the boot after which the controller has been asked for its status
}

// amend changes the resource that a GET answers with.
func (r routes) amend(p string, change func(*call, object)) {
	standard := r[p][http.MethodGet]
	r.get(p, func(c *call) answer {
		a := standard(c)
		if a.status == http.StatusOK {
			change(c, a.body)
		}
		return a
	})
}

func oem(name string, o object) object { return object{"Dell": object{name: o}} }

func (v *vendor) dellRoutes(r routes) {
	if !v.jobService {
		return
	}
	v.dellRAIDRoutes(r)
	r.get(v.manager+"/Attributes", func(c *call) answer {
		first, once := "Normal", "Enabled"
		if device, persistent := c.machine.BootDevice(); device == "cdrom" && c.dell.virtualCD {
			if first = "VCD-DVD"; persistent {
				once = "Disabled"
			}
		}
		return found(object{"Attributes": object{"ServerBoot.1.FirstBootDevice": first, "ServerBoot.1.BootOnce": once}})
	})
	r.patch(v.manager+"/Attributes", func(c *call) answer {
		sent, _ := c.body["Attributes"].(object)
		device, known := map[string]string{"VCD-DVD": "cdrom", "Normal": ""}[text(sent, "ServerBoot.1.FirstBootDevice")]
		if !known {
			return badValue("Attributes", sent)
		}
		return c.accept(func() {
			c.report(sim.BootSet, "boot device")
			c.dell.virtualCD = device != ""
			c.machine.SetBootDevice(device, sent["ServerBoot.1.BootOnce"] == "Disabled")
		})
	})
	r.amend(v.bios, func(c *call, o object) {
		if c.fault == SecondHand {
			o["Attributes"] = merged(c.currentBIOS(), object{"PxeDev1EnDis": "Disabled", "PxeDev1Interface": "NIC1", "PxeDev2EnDis": "Enabled", "PxeDev2Interface": "NIC2"})
		}
	})
	r.amend(v.chassis+"/NetworkAdapters/NIC.1/Ports/*", func(c *call, o object) {
		if c.fault == SecondHand {
			delete(o, "Ethernet")
		}
	})
	r.list(v.system+"/NetworkPorts/Oem/Dell/DellSwitchConnections", func(c *call) []object {
		return []object{
			{"Id": "NIC1", "FQDD": "NIC1", "SwitchConnectionID": "02:00:00:00:00:01", "SwitchPortConnectionID": fmt.Sprint("Ethernet", c.index+1)},
			{"Id": "NIC2", "FQDD": "NIC2", "SwitchConnectionID": "No Link", "SwitchPortConnectionID": "No Link"},
		}
	})
}

func (c *call) raidStatus(drive int) string {
	if status := map[int]string{0: "Foreign", 1: "NonRAID", 5: "NonRAID"}[drive]; status != "" && c.jobService && c.fault == SecondHand && !c.dell.prepared[drive] {
		return status
	}
	return "Ready"
}

func (c *call) realTimeReady() bool { return c.machine.Power() && c.dell.readyBoot == c.boots }

// prepareDrives starts a job that makes the chosen drives ready for RAID.
func (c *call) prepareDrives(chosen func(drive int) bool) answer {
	if !c.realTimeReady() {
		return failure(http.StatusBadRequest, "Base.1.8.ResourceInUse", "The controller is not ready.")
	}
	return c.startTask(false, func() {
		c.report(sim.ArraysChanged, "")
		for i := range drives {
			c.dell.prepared[i] = c.dell.prepared[i] || chosen(i)
		}
	})
}

func (v *vendor) dellRAIDRoutes(r routes) {
	lifecycle, service, chips := v.manager+dellLifecycle, v.system+"/Oem/Dell/DellRaidService", v.storage()+"/Controllers"
	r.static(lifecycle, object{"Actions": actions(lifecycle, "DellLCService.GetRemoteServicesAPIStatus")})
	r.post(lifecycle+"/Actions/DellLCService.GetRemoteServicesAPIStatus", func(c *call) answer {
		if c.realTimeReady() {
			return found(object{"RTStatus": "Ready"})
		}
		c.dell.readyBoot = c.boots // the first query after a boot always comes too early
		return found(object{"RTStatus": "NotReady"})
	})
	r.amend(v.system, func(_ *call, o object) { o["Links"].(object)["Oem"] = oem("DellRaidService", link(service)) })
	r.static(service, object{"Actions": actions(service, "DellRaidService.ConvertToRAID", "DellRaidService.ClearForeignConfig")})
	r.post(service+"/Actions/DellRaidService.ConvertToRAID", func(c *call) answer {
		ids, _ := c.body["PDArray"].([]any)
		return c.prepareDrives(func(i int) bool {
			return c.raidStatus(i) == "NonRAID" && slices.Contains(ids, any(fmt.Sprint("Disk.", i)))
		})
	})
	r.post(service+"/Actions/DellRaidService.ClearForeignConfig", func(c *call) answer {
		return c.prepareDrives(func(i int) bool { return c.raidStatus(i) == "Foreign" && c.body["TargetFQDD"] == "RAID.1" })
	})
	for i, p := range v.drivePaths() {
		r.amend(p, func(c *call, o object) { o["Oem"] = oem("DellPhysicalDisk", object{"RaidStatus": c.raidStatus(i)}) })
	}
	r.amend(chips+"/*", func(c *call, o object) {
		mode := "RAID"
		if c.fault == SecondHand && !c.dell.raidMode {
			mode = "EnhancedHBA"
		}
		o["Oem"], o["@Redfish.Settings"] = oem("DellStorageController", object{"ControllerMode": mode}), object{"SettingsObject": link(chips + "/RAID.1/Settings")}
	})
	r.patch(chips+"/RAID.1/Settings", func(c *call) answer {
		return c.startTask(true, func() {
			c.report(sim.ArraysChanged, "")
			c.dell.raidMode = true
		})
	})
}
