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
	"ferrite/bmc/redfish/internal/raid"
	"ferrite/internal/host/wallclock"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// realTimeWait is how long Dell's controllers may take after a boot to accept changes.
const realTimeWait = 5 * time.Minute

// dellControllers returns the controllers that need Dell's extra steps. BOSS cards support none of them.
func (m *machine) dellControllers(all []raid.Controller) []raid.Controller {
	return slices.DeleteFunc(slices.Clone(all), func(c raid.Controller) bool {
		return m.node.Interfaces["raid"] != idrac || !c.Builds() || strings.Contains(strings.ToUpper(c.Text("Name")), "BOSS")
	})
}

// dellAfterDelete clears arrays from other machines and puts the controllers into RAID mode.
func (m *machine) dellAfterDelete(all []raid.Controller) (steps []node.StepSpec) {
	for _, c := range m.dellControllers(all) {
		args := object{"controller": c.Text("Id")}
		if c.DrivesIn("Foreign") != nil {
			steps = append(steps, spec("raid.clear_foreign_config", args))
		}
		steps = append(steps, spec("raid.convert_controller", args))
	}
	return steps
}

// dellBeforeCreate converts the planned drives that are passed through to the host. Other drives keep their mode and their data.
func (m *machine) dellBeforeCreate(all []raid.Controller, planned []any) (steps []node.StepSpec) {
	for _, c := range m.dellControllers(all) {
		if ids := slices.DeleteFunc(c.DrivesIn("NonRAID"), func(id any) bool { return !slices.Contains(planned, id) }); len(ids) > 0 {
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
	began := wallclock.Now()
	if m.node.Intent != nil { // the step runs again under each new permit
		began = m.node.Intent.Phased
	}
	manager, err := m.Optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	service, err := m.Optional(manager.Link("Links", "Oem", "Dell", "DellLCService"))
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
		if wallclock.Since(began) > realTimeWait || !ctxtime.Sleep(m.ctx, m.cfg.Pause) {
			return nil, m.invalid("The RAID controller of node %s is %.40q after %s: wanted Ready. Check the iDRAC's job queue.", m.node.UUID, status, realTimeWait)
		}
	}
}

func (m *machine) dellRAIDTarget(action string) (string, error) {
	service, err := m.Optional(m.system.Link("Links", "Oem", "Dell", "DellRaidService"))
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
	i := slices.IndexFunc(v.Controllers, func(c raid.Controller) bool {
		return slices.ContainsFunc(c.Drives, func(d object) bool { return slices.Contains(args.Texts("drives"), d.Text("Id")) })
	})
	if i < 0 {
		return nil, cmp.Or(err, m.invalid("No RAID controller has the drives %v.", args["drives"]))
	}
	result := expect(raid.UntilConverted, object{"controller": v.Controllers[i].Text("Id"), "drives": args["drives"]})
	return m.dellRAIDAction("convert_drives", object{"PDArray": args["drives"]}, result)
}

func (m *machine) clearForeign(args object) (*node.Learned, error) {
	return m.dellRAIDAction("clear_foreign_config", object{"TargetFQDD": args.Text("controller")}, expect(raid.UntilNoForeign, args))
}

// convertController leaves HBA mode. Controllers that report no mode have only one.
func (m *machine) convertController(args object) (*node.Learned, error) {
	c, err := m.controller(args.Text("controller"))
	if err != nil || !c.InHBAMode() {
		return nil, err
	}
	return m.changeVolume(engine.Request{Method: http.MethodPatch, Path: c.SettingsPath(), Body: object{
		"Oem":                        object{"Dell": object{"DellStorageController": object{"ControllerMode": "RAID"}}},
		"@Redfish.SettingsApplyTime": object{"ApplyTime": "OnReset"},
	}}, "OnReset", expect(raid.UntilRAIDMode, args))
}
