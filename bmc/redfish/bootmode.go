// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// BootMode returns the mode in force.
func (d driver) BootMode(ctx context.Context, n *node.Node) (string, error) {
	return query(ctx, d, n, "get boot mode", (*machine).bootMode)
}

// modeValues are Redfish's names of the boot modes.
var modeValues = map[string]string{"uefi": "UEFI", "bios": "Legacy"}

func (m *machine) bootMode() (string, error) {
	o, err := m.override()
	if err != nil {
		return "", err
	}
	return map[string]string{"UEFI": "uefi", "Legacy": "bios"}[o.machineMode()], nil
}

// machineMode returns the mode in which the machine boots, "" if that is unknown. A disabled override may rest at Legacy on a UEFI
// machine, so the boot menu decides then. A node that counts as legacy stays so, because its system may have been installed that way.
func (o *override) machineMode() string {
	shown := cmp.Or(o.system.Text("Boot", keyMode), o.settings.Text("Boot", keyMode))
	rests := shown == "Legacy" && o.active() == nil && !o.has(quirks.ModeIsSetting)
	if !rests || o.node.DeployBootMode("") == "bios" {
		return shown
	}

	options, err := o.bootOptions()
	switch {
	case err != nil && engine.Describe(err).Later:
		return ""
	case onlyUEFI(options):
		return "UEFI"
	default:
		return shown
	}
}

// modeToBoot returns the mode for a new override: the node's stated one, or else the machine's own. Where that would change a setting
// of the BIOS, it is left to SetBootMode.
func (o *override) modeToBoot() string {
	present := o.value(keyMode)
	staged := present != cmp.Or(o.system.Text("Boot", keyMode), present)
	if present == "" || o.has(quirks.ModeIsSetting) {
		return present
	}

	mode := modeValues[o.node.RequestedBootMode()]
	if mode == "" && !staged {
		mode = cmp.Or(o.machineMode(), modeValues[o.node.BootMode])
	}
	if mode == "" || !resource.Permits(o.allowed(keyMode), mode) {
		return present
	}
	return mode
}

// SetBootMode sets the mode, which some machines adopt only at their next boot.
func (d driver) SetBootMode(ctx context.Context, n *node.Node, mode string, p bmc.Permit) error {
	value := modeValues[mode]
	if value == "" {
		return refusal(n, node.Invalid, "Invalid boot mode %q: wanted uefi or bios.", mode)
	}
	return d.call(ctx, n, "set boot mode", p, func(m *machine) error {
		o, err := m.override()
		if err != nil {
			return err
		}
		r, err := o.change(object{keyMode: value})
		switch err = m.confirmStaged(r, err, o.hasMode(value)); {
		case resource.Status(err) != 0 && o.value(keyMode) == "":
			return m.unsupported("set_boot_mode")
		case resource.Status(err) != 0 && resource.Status(err) <= http.StatusBadRequest && o.value(keyMode) == value: // read-only on machines that know only one mode
			return nil
		default:
			return err
		}
	})
}

// hasMode reads the mode back, in force or staged in the settings object.
func (o *override) hasMode(value string) readBack {
	return func() error {
		if err := o.reread(); err != nil || o.value(keyMode) == value {
			return err
		}
		return differs(keyMode, o.value(keyMode), value)
	}
}

// SecureBoot returns nil if the BMC has no such resource, or no licence for it.
func (d driver) SecureBoot(ctx context.Context, n *node.Node) (*bool, error) {
	return query(ctx, d, n, "get secure boot", (*machine).secureBoot)
}

func (m *machine) secureBoot() (*bool, error) {
	o, err := m.Optional(m.system.Link("SecureBoot"))
	if on, ok := o.Value("SecureBootEnable").(bool); ok {
		return &on, nil
	}
	if resource.Mentions(err, "OemLicenseNotPassed") {
		return nil, nil
	}
	return nil, err
}

// SetSecureBoot switches secure boot. It sends an unchanged value too, because that withdraws a pending change.
func (d driver) SetSecureBoot(ctx context.Context, n *node.Node, on bool, p bmc.Permit) error {
	return d.call(ctx, n, "set secure boot", p, func(m *machine) error {
		o, err := m.Optional(m.system.Link("SecureBoot"))
		if o == nil {
			return cmp.Or(err, m.unsupported("set_secure_boot_state"))
		}
		unchanged := o.Value("SecureBootEnable") == any(on)
		if mode, err := m.bootMode(); err != nil || mode == "bios" && !unchanged {
			return cmp.Or(err, error(bareError{fmt.Errorf("Configuring secure boot requires UEFI for node %s", n.UUID)}))
		}
		wanted := object{"SecureBootEnable": on}
		r, err := m.modify(o, wanted)
		if err = m.confirmStaged(r, err, m.shows(o.Link(), wanted)); unchanged && resource.Status(err) != 0 {
			return nil
		}
		return err
	})
}
