// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	keyTarget  = "BootSourceOverrideTarget"
	keyEnabled = "BootSourceOverrideEnabled"
	keyMode    = "BootSourceOverrideMode"

	once       = "Once"
	continuous = "Continuous"

	// storedDevice is the key of driver_internal_info for a persistent boot device that the BMC cannot keep.
	storedDevice = "redfish_boot_device"
)

var (
	bootDevices = []string{"pxe", "disk", "cdrom", "bios", "uefihttp"}
	bootTargets = map[string]string{"pxe": "Pxe", "disk": "Hdd", "cdrom": "Cd", "bios": "BiosSetup", "uefihttp": "UefiHttp"}
)

// override is a system's boot override. Some BMCs keep it in a settings object.
type override struct {
	*machine
	settings object // nil = none
}

func (m *machine) override() (override, error) {
	if err := m.require("Boot"); err != nil {
		return override{}, err
	}
	settings, err := m.optional(m.system.Link("@Redfish.Settings", "SettingsObject"))
	return override{m, settings}, err
}

// value returns a property from the resource that a change would be sent to.
func (o override) value(key string) string {
	return cmp.Or(o.settings.Text("Boot", key), o.system.Text("Boot", key))
}

// active returns the override of the next boot, nil if there is none.
func (o override) active() object {
	for _, boot := range []object{o.settings.Object("Boot"), o.system.Object("Boot")} {
		if enabled := boot.Text(keyEnabled); enabled == once || enabled == continuous {
			return boot
		}
	}
	return nil
}

// change sends each property to the settings object if that has it, else to the system.
func (o override) change(boot object) error {
	if o.has(bootFull) {
		for key, fallback := range map[string]string{keyTarget: "None", keyEnabled: "Disabled", keyMode: "UEFI"} {
			boot[key] = cmp.Or(boot.Text(key), o.value(key), fallback)
		}
	}
	pending := maps.Clone(boot)
	maps.DeleteFunc(pending, func(key string, _ any) bool { return !o.settings.Object("Boot").Has(key) })
	maps.DeleteFunc(boot, func(key string, _ any) bool { return pending.Has(key) })
	if len(pending) > 0 {
		if err := o.patch(o.settings, object{"Boot": pending}); err != nil || len(boot) == 0 {
			return err
		}
	}
	return o.patch(o.system, object{"Boot": boot})
}

func (o override) setDevice(device, enabled string) error {
	if done, err := o.setDellDevice(device, enabled); done || err != nil {
		return err
	}
	target, values := bootTargets[device], allowed(o.system.Object("Boot"), keyTarget)
	if target == "Cd" && o.has(usbCD) && slices.Contains(values, "UsbCd") {
		target = "UsbCd"
	}
	if !permits(values, target) {
		return o.notAllowed(keyTarget, target, values)
	}
	boot, mode := object{keyTarget: target}, o.value(keyMode)
	if enabled != o.value(keyEnabled) || o.has(bootEnabled) { // some BMCs refuse an unchanged value
		boot[keyEnabled] = enabled
	}
	if err := o.change(boot); err != nil || mode == "" || !o.has(bootEnabled) {
		return err
	}
	if err := o.refresh(); err != nil || o.value(keyMode) == mode {
		return err
	}
	return o.change(object{keyMode: mode})
}

// reapplyBootDevice sets the stored persistent device for one more boot.
func (m *machine) reapplyBootDevice() error {
	device := text(m.node.DriverInternalInfo[storedDevice])
	if bootTargets[device] == "" {
		return nil
	}
	o, err := m.override()
	if err != nil || o.active() != nil {
		return err
	}
	return o.setDevice(device, once)
}

// BootDevices returns the devices that Ironic offers.
func (driver) BootDevices(*node.Node) []string { return bootDevices }

// BootDevice returns what the next boot will use.
func (d driver) BootDevice(ctx context.Context, n *node.Node) (bmc.BootDevice, error) {
	return query(ctx, d, n, "get boot device", func(m *machine) (bmc.BootDevice, error) {
		o, err := m.override()
		if err != nil {
			return bmc.BootDevice{}, err
		}
		if dell, err := m.dellBoot(); err != nil || bootsVirtualCD(dell) {
			return bmc.BootDevice{Device: node.MediaCD, Known: true, Persistent: dell.Text("Attributes", dellBootOnce) == "Disabled"}, err
		}
		boot, stored := o.active(), text(n.DriverInternalInfo[storedDevice])
		b := bmc.BootDevice{Known: boot != nil, Persistent: boot.Text(keyEnabled) == continuous}
		for device, target := range bootTargets {
			if t := boot.Text(keyTarget); t == target || t == "Usb"+target && device == "cdrom" {
				b.Device = device
			}
		}
		if stored != "" && (boot == nil || b.Device == stored) {
			b = bmc.BootDevice{Device: stored, Persistent: true, Known: true}
		}
		return b, nil
	})
}

// SetBootDevice is RecordBootDevice for callers that keep no record.
func (d driver) SetBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p bmc.Permit) error {
	_, err := d.RecordBootDevice(ctx, n, device, persistent, p)
	return err
}

// RecordBootDevice sets the boot device. Where the BMC cannot make it persistent, it is set once and stored in the node.
func (d driver) RecordBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p bmc.Permit) (*node.Learned, error) {
	if bootTargets[device] == "" {
		return nil, refusal(n, node.Invalid, "Invalid boot device %s specified.", device)
	}
	l := &node.Learned{Internal: map[string]any{storedDevice: nil}}
	if err := d.syncBoot(ctx, n, persistent, p, l); err != nil {
		return nil, err
	}
	err := d.call(ctx, n, "set boot device", p, func(m *machine) error {
		o, err := m.override()
		if err != nil {
			return err
		}
		if persistent && !m.has(onceOnly) && permits(allowed(m.system.Object("Boot"), keyEnabled), continuous) {
			if err := o.setDevice(device, continuous); resource.Status(err) < http.StatusBadRequest || busy(err) {
				return err
			}
		}
		if persistent {
			l.Internal[storedDevice] = device
		}
		return o.setDevice(device, once)
	})
	if err != nil {
		return nil, err
	}
	return l, nil
}
