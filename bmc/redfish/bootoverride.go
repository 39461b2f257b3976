// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
)

// override is a system's boot override. Some BMCs keep it in a settings object.
type override struct {
	*machine
	settings object // nil = none
}

func (m *machine) override() (*override, error) {
	o := &override{machine: m}
	err := m.require("Boot")
	if err == nil {
		o.settings, err = m.Optional(m.system.Link("@Redfish.Settings", "SettingsObject"))
	}
	return o, err
}

// reread reads system and settings object again.
func (o *override) reread() error {
	if err := o.refresh(); err != nil {
		return err
	}
	fresh, err := o.machine.override()
	if err == nil {
		o.settings = fresh.settings
	}
	return err
}

// value returns a property from the resource that a change would be sent to.
func (o *override) value(key string) string {
	return cmp.Or(o.settings.Text("Boot", key), o.system.Text("Boot", key))
}

// active returns the override of the next boot, nil if there is none.
func (o *override) active() object {
	for _, boot := range []object{o.settings.Object("Boot"), o.system.Object("Boot")} {
		if enabled := boot.Text(keyEnabled); enabled == once || enabled == continuous {
			return boot
		}
	}
	return nil
}

// change sends each property to the settings object if that has it, else to the system. It returns the last answer.
func (o *override) change(boot object) (engine.Response, error) {
	if o.has(quirks.BootFull) {
		for key, fallback := range map[string]string{keyTarget: "None", keyEnabled: "Disabled", keyMode: "UEFI"} {
			boot[key] = cmp.Or(boot.Text(key), o.value(key), fallback)
		}
	}
	pending := maps.Clone(boot)
	maps.DeleteFunc(pending, func(key string, _ any) bool { return !o.settings.Object("Boot").Has(key) })
	maps.DeleteFunc(boot, func(key string, _ any) bool { return pending.Has(key) })
	if len(pending) > 0 {
		r, err := o.modify(o.settings, object{"Boot": pending})
		if len(boot) == 0 {
			return r, err
		}
		if err := o.accepted(r, err); err != nil {
			return r, err
		}
	}
	return o.modify(o.system, object{"Boot": boot})
}

// standsFor reports whether the target that a BMC shows is the one that was set, or a more exact name for it such as UefiHdd or UsbCd.
func standsFor(shown, target string) bool {
	return shown == target || shown == "Uefi"+target || target == "Cd" && strings.HasSuffix(shown, target)
}

// boots reads the target back. Once and Continuous both pass, because the next boot is right either way.
func (o *override) boots(target string) readBack {
	return func() error {
		if err := o.reread(); err != nil {
			return err
		}
		found := o.value(keyTarget)
		switch {
		case standsFor(o.active().Text(keyTarget), target):
			return nil
		case found == "":
			return errNotShown
		case !standsFor(found, target):
			return differs(keyTarget, found, target)
		case o.value(keyEnabled) == "Disabled":
			return differs(keyEnabled, "Disabled", once+" or "+continuous)
		default:
			return nil
		}
	}
}

// setDevice sets the device of the next boot, and reports whether the BMC will keep it for later ones.
func (o *override) setDevice(device, enabled string) (lasts bool, _ error) {
	if done, err := o.setDellDevice(device, enabled); done || err != nil {
		return enabled == continuous, err
	}
	target, values := bootTargets[device], o.system.Object("Boot").Allowed(keyTarget)
	if target == "Cd" && o.has(quirks.UsbCD) && slices.Contains(values, "UsbCd") {
		target = "UsbCd"
	}
	if !resource.Permits(values, target) {
		return false, o.notAllowed(keyTarget, target, values)
	}
	boot, mode := object{keyTarget: target}, o.value(keyMode)
	if enabled != o.value(keyEnabled) || o.has(quirks.BootEnabled) { // some BMCs refuse an unchanged value
		boot[keyEnabled] = enabled
	}
	r, err := o.change(boot)
	if err = o.confirmForBoot(r, err, o.boots(target)); err == nil && mode != "" && o.has(quirks.BootEnabled) && o.value(keyMode) != mode {
		r, err = o.change(object{keyMode: mode})
		err = o.confirmForBoot(r, err, func() error { return cmp.Or(o.hasMode(mode)(), o.boots(target)()) })
	}
	return enabled == continuous && o.value(keyEnabled) != once, err
}
