// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"net/http"
	"slices"

	"ferrite/bmc/redfish/internal/raid"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const raidOptions = "create_root_volume create_nonroot_volumes delete_existing"

// powerFirst returns the follow-ups that let a step run again when the BMC can see the machine's storage, or nil if it can now. Most BMCs
// learn of controllers and volumes from the running machine, so what they do not show at other times may well exist.
func (m *machine) powerFirst(v raid.View, again node.StepSpec) (*node.Learned, error) {
	state, err := m.powerState()
	waited := m.node.Intent != nil && len(m.node.Intent.Steps) > 0 && m.node.Intent.Steps[0].Kept // the step is its own follow-up
	switch {
	case err != nil:
		return nil, err
	case m.system.Link("Storage") == "":
		return nil, m.unsupported("raid")
	case state == node.PoweringOff, waited && state != node.PowerOn:
		return nil, m.badArgument("The RAID controllers of node %s need a running machine, and its state is %q. Nothing was changed; run the step again.", m.node.UUID, state)
	case waited && v.Subsystems == 0:
		return nil, m.badArgument("The BMC of node %s shows no storage although the machine is on. Nothing was changed; check the controller in the BMC's pages.", m.node.UUID)
	case waited:
		return nil, nil
	case state == node.PowerOff:
		if m.borrowsPower() {
			m.bootIntoSetup()
		}
		return m.thenOffAgain(node.RebootStep, expect(raid.UntilControllers, nil), again), nil
	case v.Starting, v.Subsystems == 0, !v.HasRAID() && m.justStarted():
		return then(expect(raid.UntilControllers, nil), again), nil
	default:
		return nil, nil
	}
}

func deletions(all []raid.Controller) (steps []node.StepSpec) {
	for _, c := range all {
		for _, v := range slices.Backward(c.Volumes) { // some controllers delete only the last volume of an array
			steps = append(steps, spec("raid.delete_volume", object{"controller": c.Text("Id"), "id": v.Text("Id")}))
		}
	}
	return steps
}

func (m *machine) viewRAID() (raid.View, error) { return raid.Read(m.Reader, m.system, m.booted()) }

// firstView is viewRAID for a machine that may be off, in which state some BMCs refuse to show storage.
func (m *machine) firstView() (raid.View, error) {
	v, err := m.viewRAID()
	if state, _ := m.powerState(); state == node.PowerOff && (resource.Absent(err) || resource.Status(err) == http.StatusBadRequest) {
		return raid.View{}, nil
	}
	return v, err
}

func (m *machine) deleteRAID(object) (*node.Learned, error) {
	v, err := m.firstView()
	if err != nil {
		return nil, err
	}
	if l, err := m.powerFirst(v, spec("raid.delete_configuration", nil)); l != nil || err != nil {
		return l, err
	}
	return m.raidChanges(deletions(v.Controllers), m.dellAfterDelete(v.Controllers))
}

// createRAID ignores delete_existing, as Ironic does.
func (m *machine) createRAID(args object) (*node.Learned, error) {
	return m.applyRAID(node.With(node.Without(args, "delete_existing"), "raid_config", m.node.TargetRaidConfig))
}

// applyRAID plans everything before the first volume is deleted, and changes nothing itself.
func (m *machine) applyRAID(args object) (*node.Learned, error) {
	options := map[string]bool{"create_root_volume": true, "create_nonroot_volumes": true, "delete_existing": false}
	for name := range options {
		if value, ok := resource.Boolean(args[name]); ok {
			options[name] = value
		} else if args[name] != nil {
			return nil, m.badArgument("%s is %.40q: wanted true or false", name, resource.Text(args[name]))
		}
	}
	entries := slices.DeleteFunc(args.Objects("raid_config", "logical_disks"), func(o object) bool {
		return o.Bool("is_root_volume") && !options["create_root_volume"] || !o.Bool("is_root_volume") && !options["create_nonroot_volumes"]
	})
	if _, err := raid.ParseAll(entries); err != nil {
		return nil, m.badRAID(err)
	}
	v, err := m.firstView()
	if err != nil {
		return nil, err
	}
	var deletes, steps []node.StepSpec
	if options["delete_existing"] {
		deletes = append(deletions(v.Controllers), m.dellAfterDelete(v.Controllers)...)
	}
	plan, err := v.Plan(entries, options["delete_existing"])
	// A machine that is off is not switched on for a plan that fails on what it shows, or that destroys nothing.
	if state, _ := m.powerState(); state != node.PowerOff || !v.HasRAID() || err == nil && options["delete_existing"] {
		if l, err := m.powerFirst(v, spec("raid.apply_configuration", args)); l != nil || err != nil {
			return l, err
		}
	} else if err != nil {
		err = fmt.Errorf("%w; the machine is off, and its BMC may show more when it is on", err)
	}
	if err != nil {
		return nil, m.badRAID(err)
	}
	var planned []any
	for _, d := range plan {
		var drives []any
		for _, id := range d.Drives {
			drives = append(drives, id)
		}
		planned = append(planned, drives...)
		steps = append(steps, spec("raid.create_volume", object{
			"controller": d.Controller, "physical_disks": drives, "raid_level": d.Value("raid_level"), "size_gb": d.Value("size_gb"), "volume_name": d.Text("volume_name"),
		}))
	}
	return m.raidChanges(deletes, m.dellBeforeCreate(v.Controllers, planned), steps)
}

func (m *machine) badRAID(err error) error {
	return m.badArgument("Invalid RAID configuration for node %s: %s", m.node.UUID, resource.Clip(err.Error()))
}

// raidChanges returns the changes as follow-ups.
func (m *machine) raidChanges(changes ...[]node.StepSpec) (*node.Learned, error) {
	steps, err := m.dellPreparations(slices.Concat(changes...))
	if len(steps) == 0 {
		return then(spec("raid.cache_configuration", nil)), err
	}
	return m.thenOffAgain(append(steps, spec("raid.cache_configuration", nil))...), err
}
