// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"maps"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// override is a system's boot override. Some BMCs keep it in a settings object.
type override struct {
	*machine
	settings object // nil = none
	moved    string // path of the settings object that a refusal has named

	refusedMode string // the boot mode that setDevice has given up; "" = none
}

func (m *machine) override() (*override, error) {
	o := &override{machine: m}
	err := m.require("Boot")
	if err == nil {
		o.settings, err = m.Optional(o.settingsPath())
	}
	return o, err
}

func (o *override) settingsPath() string {
	return cmp.Or(o.moved, o.system.Link("@Redfish.Settings", "SettingsObject"))
}

// reread reads system and settings object again.
func (o *override) reread() error {
	if err := o.refresh(); err != nil {
		return err
	}
	if err := o.require("Boot"); err != nil {
		return err
	}
	fresh, err := o.Optional(o.settingsPath())
	if err == nil {
		o.settings = fresh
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
	return o.changeSystem(boot)
}

// changeSystem follows a refusal that names a settings object below the system, as AMI's does (Redfish-Tacklebox, issue 144).
func (o *override) changeSystem(boot object) (engine.Response, error) {
	r, failure := o.modify(o.system, object{"Boot": boot})
	said, _ := resource.Refused(failure)
	path := said.PathBelow(o.system.Link())
	if path == "" {
		return r, failure
	}

	settings, err := o.Optional(path)
	if err != nil {
		return r, err
	}
	if settings == nil { // it may exist only after its first change
		settings = object{"@odata.id": path}
	}
	if enabled := o.value(keyEnabled); boot.Has(keyTarget) && enabled != "" { // what is unchanged in the system may differ there
		boot[keyEnabled] = cmp.Or(boot.Text(keyEnabled), enabled)
	}

	r, err = o.modify(settings, object{"Boot": boot})
	if _, refused := resource.Refused(err); !refused {
		o.moved = path
	}
	return r, err
}

// boots reads the target back. Once and Continuous both pass, because the next boot is right either way.
func (o *override) boots(target string) readBack {
	return func() error {
		if err := o.reread(); err != nil {
			return err
		}
		found := o.value(keyTarget)
		switch {
		case standsFor(o.shownTarget(o.active()), target):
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
	target, err := o.targetFor(device)
	if err != nil {
		return false, err
	}

	mode := o.modeToBoot()
	r, err := o.change(o.request(target, enabled, mode))
	if mode != o.value(keyMode) && refusesMode(err, mode) {
		o.refusedMode = mode
		o.cfg.Logger.Warn("a BMC has refused a boot device with a boot mode, and is asked without it", "node", o.node.UUID, "mode", mode)
		mode = o.value(keyMode)
		r, err = o.change(o.request(target, enabled, mode))
	}

	if err = o.confirmForBoot(r, err, o.boots(target)); err == nil && mode != "" && o.has(quirks.BootEnabled) && o.value(keyMode) != mode {
		r, err = o.change(object{keyMode: mode})
		err = o.confirmForBoot(r, err, func() error { return cmp.Or(o.hasMode(mode)(), o.boots(target)()) })
	}
	return enabled == continuous && o.value(keyEnabled) != once, err
}

// refusesMode reports whether a refusal is about the boot mode. No other part of an override is read-only or unknown.
func refusesMode(err error, mode string) bool {
	said, _ := resource.Refused(err)
	return said.Names(keyMode, mode, "PropertyNotWritable", "PropertyUnknown") && !refusedForNow(err)
}

// reportMode tells the node's users of a mode that was given up. Flows check the mode themselves.
func (o *override) reportMode(l *node.Learned) {
	if o.refusedMode != "" && !o.inFlow() {
		l.Warning = "The boot device is set, but the BMC has refused the boot mode " + o.refusedMode +
			". Check the mode in the BIOS before the next boot."
	}
}

// request returns the properties that set a target. It leaves out what is unchanged, which some BMCs refuse.
func (o *override) request(target, enabled, mode string) object {
	boot := object{keyTarget: target}
	if enabled != o.value(keyEnabled) || o.has(quirks.BootEnabled) {
		boot[keyEnabled] = enabled
	}
	if mode != o.value(keyMode) {
		boot[keyMode] = mode
	}
	return boot
}
