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
		return m.node.Interfaces["raid"] != idrac || !c.builds() || strings.Contains(strings.ToUpper(c.Text("Name")), "BOSS")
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

// dellActions are the actions of Dell's RAID service that steps call.
var dellActions = map[string]string{"convert_drives": "DellRaidService.ConvertToRAID", "clear_foreign_config": "DellRaidService.ClearForeignConfig"}

// dellPreparations checks that Dell's actions exist, and has each change wait for the controller, because the last may have rebooted.
func (m *machine) dellPreparations(changes []node.StepSpec) (steps []node.StepSpec, _ error) {
	if m.node.Interfaces["raid"] != idrac || len(changes) == 0 {
		return changes, nil
	}
	if state, _ := m.powerState(); state == node.PowerOff {
		steps = append(steps, node.RebootStep) // the controller has no power otherwise
	}
	for _, st := range changes {
		if action := dellActions[st.Step]; action != "" {
			if _, err := m.dellRAIDTarget(action); err != nil {
				return nil, err
			}
		}
		steps = append(steps, spec("raid.await_controller", nil), st)
	}
	return steps, nil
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

func (m *machine) dellRAIDTarget(action string) (string, error) {
	service, err := m.optional(m.system.Link("Links", "Oem", "Dell", "DellRaidService"))
	if service.Action(action) == "" {
		return "", cmp.Or(err, m.unsupported(action))
	}
	return service.Action(action), nil
}

func (m *machine) dellRAIDAction(step string, body object, result node.StepSpec) (*node.Learned, error) {
	target, err := m.dellRAIDTarget(dellActions[step])
	if err != nil {
		return nil, err
	}
	return m.changeVolume(engine.Request{Method: http.MethodPost, Path: target, Body: body}, "", result)
}

func (m *machine) convertDrives(args object) (*node.Learned, error) {
	v, err := m.viewRAID()
	i := slices.IndexFunc(v.controllers, func(c controller) bool {
		return slices.ContainsFunc(c.drives, func(d object) bool { return slices.Contains(args.Texts("drives"), d.Text("Id")) })
	})
	if i < 0 {
		return nil, cmp.Or(err, m.invalid("No RAID controller has the drives %v.", args["drives"]))
	}
	result := expect(untilConverted, object{"controller": v.controllers[i].Text("Id"), "drives": args["drives"]})
	return m.dellRAIDAction("convert_drives", object{"PDArray": args["drives"]}, result)
}

func (m *machine) clearForeign(args object) (*node.Learned, error) {
	return m.dellRAIDAction("clear_foreign_config", object{"TargetFQDD": args.Text("controller")}, expect(untilNoForeign, args))
}

func (c controller) inHBAMode() bool {
	return len(c.chips) > 0 && strings.Contains(c.chips[0].Text("Oem", "Dell", "DellStorageController", "ControllerMode"), "HBA")
}

// convertController leaves HBA mode. Controllers that report no mode have only one.
func (m *machine) convertController(args object) (*node.Learned, error) {
	c, err := m.controller(args.Text("controller"))
	if err != nil || !c.inHBAMode() {
		return nil, err
	}
	return m.changeVolume(engine.Request{Method: http.MethodPatch, Path: cmp.Or(c.chips[0].Link("@Redfish.Settings", "SettingsObject"), c.chips[0].Link()), Body: object{
		"Oem":                        object{"Dell": object{"DellStorageController": object{"ControllerMode": "RAID"}}},
		"@Redfish.SettingsApplyTime": object{"ApplyTime": "OnReset"},
	}}, "OnReset", expect(untilRAIDMode, args))
}
