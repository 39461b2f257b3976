// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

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
	mode, _ := o.machineMode()
	return map[string]string{"UEFI": "uefi", "Legacy": "bios"}[mode], nil
}

// machineMode returns the mode in which the machine boots, "" if that is unknown. A disabled override may rest at Legacy on a UEFI
// machine, so it is only a guess for which the firmware is asked. A node that counts as legacy stays so, because its system may have
// been installed that way.
func (o *override) machineMode() (mode string, known bool) {
	shown := cmp.Or(o.system.Text("Boot", keyMode), o.settings.Text("Boot", keyMode))
	rests := shown == "Legacy" && o.active() == nil && !o.has(quirks.ModeIsSetting)
	countsAsLegacy := o.node.DeployBootMode("") == "bios" && !doubtsStatedMode(o.node)
	if !rests || countsAsLegacy {
		return shown, shown != ""
	}

	proven, err := o.firmwareMode()
	if err != nil && engine.Describe(err).Later {
		return "", false
	}
	return cmp.Or(proven, shown), proven != ""
}

// firmwareMode returns the mode that a BIOS attribute states, or else the one that the boot menu proves.
func (m *machine) firmwareMode() (string, error) {
	if name := quirks.ModeAttribute(m.vendorWords()); name != "" {
		bios, err := m.hasty().Optional(m.system.Link("Bios"))
		if err != nil && engine.Describe(err).Later {
			return "", err
		}
		for _, mode := range modeValues {
			if strings.EqualFold(bios.Text("Attributes", name), mode) {
				return mode, nil
			}
		}
	}

	options, err := m.bootOptions()
	return modeOfMenu(options), err
}

// doubtsStatedMode reports whether a machine in use is asked for a mode in which it was neither seen nor installed.
// Its system might not boot in that mode.
func doubtsStatedMode(n *node.Node) bool {
	installs := n.ProvisionState == node.Deploying || n.ProvisionState == node.WaitCallBack
	stated := n.RequestedBootMode()
	if !n.InUse() || installs || stated == "" {
		return false
	}
	return stated != n.BootMode && stated != node.Text(n.DriverInternalInfo[node.InstalledModeKey])
}

// keptMode returns the known mode of a machine in use, if that outranks the stated one.
func (o *override) keptMode() string {
	if !doubtsStatedMode(o.node) {
		return ""
	}

	mode, known := o.machineMode()
	switch {
	case known:
		return mode
	case mode == "" || o.node.BootMode == "uefi": // a recorded "bios" may stem from the same guess
		return modeValues[o.node.BootMode]
	default:
		return ""
	}
}

// keepsMode reports whether a flow leaves the machine's mode alone, although the node states another.
func (m *machine) keepsMode() (bool, error) {
	o, err := m.override()
	return err == nil && o.keptMode() != "", err
}

// modeToBoot returns the mode for a new override: the kept one, the stated one, or else the machine's own. Where that would change
// a setting of the BIOS, it is left to SetBootMode.
func (o *override) modeToBoot() string {
	present := o.value(keyMode)
	staged := present != cmp.Or(o.system.Text("Boot", keyMode), present)
	if present == "" || o.has(quirks.ModeIsSetting) {
		return present
	}

	kept := o.keptMode()
	if kept != "" && staged { // somebody has requested that change
		return present
	}

	mode := cmp.Or(kept, modeValues[o.node.RequestedBootMode()])
	if mode == "" && !staged {
		own, _ := o.machineMode()
		mode = cmp.Or(own, modeValues[o.node.BootMode])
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
