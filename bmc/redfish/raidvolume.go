// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/raid"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/node"
)

// controller finds the controller that a follow-up is to change.
func (m *machine) controller(id string) (raid.Controller, error) {
	v, err := m.viewRAID()
	c, found := v.Find(id)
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
	details, task := expectation(result.Args), tasks.Path(answer)
	if state, _ := m.powerState(); applyTime == "OnReset" || state == node.PowerOff || tasks.NeedsReboot(answer.Object) {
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
	d, err := raid.Parse(args)
	if err != nil {
		return nil, m.badArgument("%v", err)
	}
	c, err := m.controller(d.Controller)
	if err != nil {
		return nil, err
	}
	body, found := c.NewVolume(d)
	if body == nil {
		return nil, m.invalid("Controller %s has only %d of the drives %v.", d.Controller, found, d.Drives)
	}
	before := []any{}
	for _, v := range c.Volumes {
		before = append(before, v.Text("Id"))
	}
	result := expect(raid.UntilCreated, object{"controller": d.Controller, "level": body["RAIDType"], "before": before})
	return m.changeVolume(engine.Request{Method: http.MethodPost, Path: c.Link("Volumes"), Body: body}, c.ApplyTime(), result)
}

func (m *machine) deleteVolume(args object) (*node.Learned, error) {
	c, err := m.controller(args.Text("controller"))
	if err != nil {
		return nil, err
	}
	result := expect(raid.UntilDeleted, object{"controller": args.Text("controller"), "id": args.Text("id")})
	i := slices.IndexFunc(c.Volumes, func(v object) bool { return v.Text("Id") == args.Text("id") })
	if i < 0 { // it may have gone with its array, or the controller is starting
		return then(result), nil
	}
	return m.changeVolume(engine.Request{Method: http.MethodDelete, Path: c.Volumes[i].Link()}, c.ApplyTime(), result)
}

func (m *machine) cacheRAID(object) (*node.Learned, error) {
	view, err := m.viewRAID()
	if state, _ := m.powerState(); err == nil && (view.Subsystems == 0 || state != node.PowerOn && !view.HasRAID()) {
		err = m.badArgument("The BMC of node %s shows no RAID controller, so raid_config is left as it is. Many show none unless the machine is on.", m.node.UUID)
	}
	if err != nil {
		return nil, err
	}
	return &node.Learned{RaidConfig: map[string]any{"logical_disks": view.LogicalDisks(), "last_updated": time.Now().UTC().Format("2006-01-02 15:04:05.000000")}}, nil
}
