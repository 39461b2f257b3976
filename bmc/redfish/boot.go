// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"

	"ferrite/bmc"
	"ferrite/bmc/redfish/internal/quirks"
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

// reapplyBootDevice sets the stored persistent device for one more boot.
func (m *machine) reapplyBootDevice() error {
	device := resource.Text(m.node.DriverInternalInfo[storedDevice])
	if bootTargets[device] == "" {
		return nil
	}
	o, err := m.override()
	if err != nil || o.active() != nil {
		return err
	}
	_, err = o.setDevice(device, once)
	return err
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
		boot, stored := o.active(), resource.Text(n.DriverInternalInfo[storedDevice])
		b := bmc.BootDevice{Known: boot != nil, Persistent: boot.Text(keyEnabled) == continuous}
		shown := o.shownTarget(boot)
		for device, target := range bootTargets {
			if standsFor(shown, target) {
				b.Device = device
			}
		}
		if stored != "" && (boot == nil || b.Device == stored) {
			b = bmc.BootDevice{Device: stored, Persistent: true, Known: true}
		}
		return b, nil
	})
}

// SetBootDevice sets the boot device. Where the BMC cannot make it persistent, it is set once and stored in the node.
func (d driver) SetBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p bmc.Permit) (*node.Learned, error) {
	keep := device == node.KeepBootDevice
	if bootTargets[device] == "" && !keep {
		return nil, refusal(n, node.Invalid, "Invalid boot device %s specified.", device)
	}
	l := &node.Learned{Internal: map[string]any{storedDevice: nil}}
	ctx = d.resumeLook(ctx, n)
	if err := d.syncBoot(ctx, n, persistent, p, l); err != nil {
		return nil, err
	}
	if keep {
		return l, nil
	}
	err := d.call(ctx, n, "set boot device", p, func(m *machine) error {
		o, err := m.override()
		if err != nil {
			return err
		}
		defer o.reportMode(l)

		if persistent && !m.has(quirks.OnceOnly) && resource.Permits(o.allowed(keyEnabled), continuous) {
			lasts, err := o.setDevice(device, continuous)
			if err == nil && !lasts {
				l.Internal[storedDevice] = device
			}
			if !errors.Is(err, errNotInForce) && (resource.Status(err) == 0 || refusedForNow(err)) {
				return err
			}
		}
		if persistent {
			l.Internal[storedDevice] = device
		}
		_, err = o.setDevice(device, once)
		return err
	})
	if err != nil {
		return nil, err
	}
	return l, nil
}
