// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/node"
)

// realTimeWait is how long Dell's controllers may take after a boot to accept changes.
const realTimeWait = 5 * time.Minute

// dellControllers returns the controllers that need Dell's extra steps. BOSS cards support none of them.
func (m *machine) dellControllers(all []controller) []controller {
	return slices.DeleteFunc(slices.Clone(all), func(c controller) bool {
		return m.node.Interfaces["raid"] != idrac || strings.Contains(strings.ToUpper(c.Text("Name")), "BOSS")
	})
}

// drivesIn returns the IDs of the drives that have one of Dell's RAID states.
func (c controller) drivesIn(status string) (ids []any) {
	for _, d := range c.drives {
		if d.Text("Oem", "Dell", "DellPhysicalDisk", "RaidStatus") == status {
			ids = append(ids, d.Text("Id"))
		}
	}
	return ids
}

// dellAfterDelete clears arrays from other machines and puts the controllers into RAID mode.
func (m *machine) dellAfterDelete(all []controller) (steps []node.StepSpec) {
	for _, c := range m.dellControllers(all) {
		args := object{"controller": c.Text("Id")}
		if c.drivesIn("Foreign") != nil {
			steps = append(steps, spec("raid.clear_foreign_config", args))
		}
		steps = append(steps, spec("raid.convert_controller", args))
	}
	return steps
}

// dellBeforeCreate converts the planned drives that are passed through to the host. Other drives keep their mode and their data.
func (m *machine) dellBeforeCreate(all []controller, planned []any) (steps []node.StepSpec) {
	for _, c := range m.dellControllers(all) {
		if ids := slices.DeleteFunc(c.drivesIn("NonRAID"), func(id any) bool { return !slices.Contains(planned, id) }); len(ids) > 0 {
			steps = append(steps, spec("raid.convert_drives", object{"drives": ids}))
		}
	}
	return steps
}

// raidChanges returns the changes as follow-ups. On Dell each one first waits for the controller, because the last may have rebooted.
func (m *machine) raidChanges(changes ...[]node.StepSpec) *node.Learned {
	var steps []node.StepSpec
	for _, st := range slices.Concat(changes...) {
		if m.node.Interfaces["raid"] == idrac {
			steps = append(steps, spec("raid.await_controller", nil))
		}
		steps = append(steps, st)
	}
	if state, _ := m.powerState(); len(steps) > 0 && m.node.Interfaces["raid"] == idrac && state == node.PowerOff {
		steps = slices.Insert(steps, 0, node.RebootStep) // the controller has no power otherwise
	}
	return then(append(steps, spec("raid.cache_configuration", nil))...)
}

// awaitRealTime waits until the Lifecycle Controller accepts RAID changes. It keeps the lock, because the query is a POST and needs
// a permit.
func (m *machine) awaitRealTime(object) (*node.Learned, error) {
	began := time.Now()
	if m.node.Intent != nil { // the step runs again under each new permit
		began = m.node.Intent.Phased
	}
	manager, err := m.optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	service, err := m.optional(manager.Link("Links", "Oem", "Dell", "DellLCService"))
	target := service.Action("DellLCService.GetRemoteServicesAPIStatus")
	if target == "" {
		return nil, err
	}
	for {
		r, err := m.post(target, object{})
		status := r.Object.Text("RTStatus")
		if err != nil || status == "Ready" {
			return nil, err
		}
		if time.Since(began) > realTimeWait || !m.pause() {
			return nil, m.invalid("The RAID controller of node %s is %.40q after %s: wanted Ready. Check the iDRAC's job queue.", m.node.UUID, status, realTimeWait)
		}
	}
}

func (m *machine) dellRAIDAction(action string, body object) (*node.Learned, error) {
	service, err := m.optional(m.system.Link("Links", "Oem", "Dell", "DellRaidService"))
	if service.Action(action) == "" {
		return nil, cmp.Or(err, m.unsupported(action))
	}
	return m.changeVolume(engine.Request{Method: http.MethodPost, Path: service.Action(action), Body: body}, "")
}

func (m *machine) convertDrives(args object) (*node.Learned, error) {
	return m.dellRAIDAction("DellRaidService.ConvertToRAID", object{"PDArray": args["drives"]})
}

func (m *machine) clearForeign(args object) (*node.Learned, error) {
	return m.dellRAIDAction("DellRaidService.ClearForeignConfig", object{"TargetFQDD": args.Text("controller")})
}

// convertController leaves HBA mode. Controllers that report no mode have only one.
func (m *machine) convertController(args object) (*node.Learned, error) {
	c, _, err := m.controller(args.Text("controller"))
	if err != nil {
		return nil, err
	}
	chips, err := m.members(c.Link("Controllers"))
	if len(chips) == 0 || !strings.Contains(chips[0].Text("Oem", "Dell", "DellStorageController", "ControllerMode"), "HBA") {
		return nil, err
	}
	if err := mayReboot(m.node); err != nil {
		return nil, err
	}
	return m.changeVolume(engine.Request{Method: http.MethodPatch, Path: cmp.Or(chips[0].Link("@Redfish.Settings", "SettingsObject"), chips[0].Link()), Body: object{
		"Oem":                        object{"Dell": object{"DellStorageController": object{"ControllerMode": "RAID"}}},
		"@Redfish.SettingsApplyTime": object{"ApplyTime": "OnReset"},
	}}, "OnReset")
}
