// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/node"
)

// controller finds the controller that a follow-up is to change.
func (m *machine) controller(id string) (controller, error) {
	v, err := m.viewRAID()
	c, found := v.find(id)
	if !found {
		err = cmp.Or(err, m.invalid("The BMC has no RAID controller %.100q.", id))
	}
	return c, err
}

// changeVolume sends a change, and has it followed until its result shows. A controller works only while its machine is on.
func (m *machine) changeVolume(r engine.Request, applyTime string, result node.StepSpec) (*node.Learned, error) {
	answer, err := m.send(r)
	if err != nil {
		return nil, err
	}
	var steps []node.StepSpec
	details, task := expectation(result.Args), taskOf(answer)
	if state, _ := m.powerState(); applyTime == "OnReset" || state == node.PowerOff || needsReboot(answer.Object) {
		steps, details["rebooted"] = append(steps, node.RebootStep), true
		if m.endsOff() {
			m.bootIntoSetup()
		}
	}
	if details["said"] = m.lastWords(answer.Object); task != "" {
		steps, details["monitor"] = append(steps, spec("raid.await_task", object{"task": task})), task
	}
	return then(append(steps, result)...), nil
}

func (m *machine) createVolume(args object) (*node.Learned, error) {
	d, err := parseLogicalDisk(args)
	if err != nil {
		return nil, m.badArgument("%v", err)
	}
	c, err := m.controller(d.controller)
	if err != nil {
		return nil, err
	}
	var drives []object
	for _, drive := range c.drives {
		if slices.Contains(d.drives, drive.Text("Id")) {
			drives = append(drives, object{"@odata.id": drive.Link()})
		}
	}
	if drives == nil || len(drives) != len(d.drives) {
		return nil, m.invalid("Controller %s has only %d of the drives %v.", d.controller, len(drives), d.drives)
	}
	body := object{"RAIDType": d.level.raidType, "Links": object{"Drives": drives}}
	if d.size > 0 {
		body["CapacityBytes"] = d.size
	}
	if name := d.Text("volume_name"); name != "" {
		body["Name"] = name
	}
	if c.applyTime() != "" {
		body["@Redfish.OperationApplyTime"] = c.applyTime()
	}
	before := []any{}
	for _, v := range c.volumes {
		before = append(before, v.Text("Id"))
	}
	result := expect(untilCreated, object{"controller": d.controller, "level": d.level.raidType, "before": before})
	return m.changeVolume(engine.Request{Method: http.MethodPost, Path: c.Link("Volumes"), Body: body}, c.applyTime(), result)
}

func (m *machine) deleteVolume(args object) (*node.Learned, error) {
	c, err := m.controller(args.Text("controller"))
	if err != nil {
		return nil, err
	}
	result := expect(untilDeleted, object{"controller": args.Text("controller"), "id": args.Text("id")})
	i := slices.IndexFunc(c.volumes, func(v object) bool { return v.Text("Id") == args.Text("id") })
	if i < 0 { // it may have gone with its array, or the controller is starting
		return then(result), nil
	}
	return m.changeVolume(engine.Request{Method: http.MethodDelete, Path: c.volumes[i].Link()}, c.applyTime(), result)
}

func (m *machine) cacheRAID(object) (*node.Learned, error) {
	view, err := m.viewRAID()
	if state, _ := m.powerState(); err == nil && (view.subsystems == 0 || state != node.PowerOn && !view.hasRAID()) {
		err = m.badArgument("The BMC of node %s shows no RAID controller, so raid_config is left as it is. Many show none unless the machine is on.", m.node.UUID)
	}
	if err != nil {
		return nil, err
	}
	disks := []any{}
	for _, c := range view.controllers {
		for _, v := range c.volumes {
			level := raidType(v)
			for name, l := range raidLevels {
				if l.raidType == level {
					level = name
				}
			}
			disks = append(disks, map[string]any{
				"id": v.Text("Id"), "name": v.Text("Name"), "controller": c.Text("Id"), "size_gb": float64(capacity(v) / gibibyte), "raid_level": level,
			})
		}
	}
	return &node.Learned{RaidConfig: map[string]any{"logical_disks": disks, "last_updated": time.Now().UTC().Format("2006-01-02 15:04:05.000000")}}, nil
}
