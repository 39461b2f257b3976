// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// checkEdits applies the rules of enrollment to the changed cells. What the node has already is not judged.
func (r *rowUpdate) checkEdits(power string) error {
	changed := body{}
	for _, e := range r.edits {
		if field, member, dotted := strings.Cut(e.key, "."); dotted && e.text != "" {
			object, _ := changed[field].(map[string]any)
			changed[field] = node.With(object, member, e.value)
			r.noteOtherCase(e)
		} else if e.key == "name" && (!wire.IsName(e.text) || wire.IsUUID(e.text)) {
			return fmt.Errorf("the name is %.80q: wanted A-Z a-z 0-9 - . _ ~ and no UUID", e.text)
		}
	}
	for _, warning := range changed.warnings(r.reach) {
		r.note("%s", warning)
	}
	return cmp.Or(changed.checkHints(), r.checkBMC(power))
}

// noteOtherCase warns of a new member that the node has in another case, as after a heading was retyped.
func (r *rowUpdate) noteOtherCase(e edit) {
	for key := range r.cells {
		if e.old == "" && strings.EqualFold(key, e.key) {
			r.note("%.100s is a new member beside %.100s, because their case differs", e.key, key)
		}
	}
}

// checkBMC checks a changed login, and finds out whether it leads to another machine.
func (r *rowUpdate) checkBMC(power string) error {
	drivers, after := r.updater.Drivers, r.node.Enrolled
	touched := slices.ContainsFunc(r.edits, func(e edit) bool { return strings.HasPrefix(e.key, "driver_info.") || e.key == "power_interface" })
	if !touched {
		return nil
	}
	after.DriverInfo = withEdits(r.node.DriverInfo, "driver_info", r.edits)
	if r.edited("power_interface") != nil {
		after.Power = power
	}
	if drivers.MachineOf(after.probe()) != drivers.MachineOf(r.node.probe()) {
		r.moved = &after
	}
	probe := after.probe()
	if r.reach.Address == "" {
		if r.edited("driver_info.address") != nil {
			return errors.New("its power interface has no BMC: empty the column bmc, or change driver and interfaces too")
		}
		return nil
	}
	for _, short := range []string{"bmc_user", "bmc_password"} {
		if e := r.edited("driver_info." + infoKey(r.reach, short)); e != nil {
			if err := checkLoginValue(short, e.value); err != nil {
				return err
			}
		}
	}
	if e := r.edited("driver_info." + r.reach.Address); e != nil {
		if err := checkAddress(e.text, drivers.Endpoint(probe), r.reach); err != nil {
			return err
		}
	}
	maps.DeleteFunc(after.DriverInfo, func(_ string, value any) bool { return value == node.Masked })
	return checkByDriver(after.DriverInfo, r.reach)
}

// checkDriver refuses a new driver that lacks the power interface which the node would keep.
func (r *rowUpdate) checkDriver(power string) error {
	driver := strings.ToLower(textOf(r.record.Values, "driver"))
	t, known := r.updater.Drivers.Types.Find(driver)
	if !known || driver == r.cells["driver"] || r.stamp.Has("driver", driver) || slices.Contains(t.Interfaces["power"], power) {
		return nil
	}
	return fmt.Errorf(`driver %s has no power interface %.40q: first run "ferrite node set NAME driver=%[1]s", then export again`, driver, power)
}
