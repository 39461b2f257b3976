// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/bougou/go-ipmi/pkg/command/chassis"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

const (
	modeUEFI = "uefi"
	modeBIOS = "bios"
)

// Keys of driver_internal_info for BMCs that forget the boot device (ipmi_force_boot_device).
const (
	keyPersistent = "persistent_boot_device"
	keyNext       = "is_next_boot_persistent"
)

// bootDevices are the devices that can be asked for, in Ironic's order.
var bootDevices = []string{"pxe", "disk", "cdrom", "bios", "safe"}

// selectors are the boot devices in boot option 5 (IPMI v2.0, table 28-14).
var selectors = map[string]types.BootDeviceSelector{
	"pxe": types.BootDeviceSelectorForcePXE, "disk": types.BootDeviceSelectorForceHardDrive, "safe": types.BootDeviceSelectorForceHardDriveSafe,
	"cdrom": types.BootDeviceSelectorForceCDROM, "bios": types.BootDeviceSelectorForceBIOSSetup,
}

// Plan is the work needed to set a boot device (spec ipmi-driver.md section 4).
type Plan struct {
	Commands []rmcp.Request
	// Internal is driver_internal_info as it must be stored before the commands are sent; nil = unchanged.
	Internal map[string]any
}

// BootPlan decides how a node's boot device is set. It does no IO.
func BootPlan(n *node.Node, device string, persistent bool, cfg Config) (Plan, error) {
	if !slices.Contains(bootDevices, device) {
		return Plan{}, invalid(n, "Invalid boot device %s specified.", device)
	}
	mode, err := bootMode(n, cfg.DefaultBootMode)
	if err != nil {
		return Plan{}, err
	}
	var p Plan
	if lenient(n.DriverInfo["ipmi_force_boot_device"]) {
		if persistent {
			p.Internal = node.With(node.Without(n.DriverInternalInfo, keyNext), keyPersistent, device)
		} else {
			p.Internal = node.With(n.DriverInternalInfo, keyNext, false)
		}
		persistent = false // such a BMC always gets a setting for one boot
	}
	p.Commands = bootCommands(n, device, persistent, mode, cfg)
	return p, nil
}

func bootCommands(n *node.Node, device string, persistent bool, mode string, cfg Config) []rmcp.Request {
	var out []rmcp.Request
	keep := cfg.DisableBootTimeout
	if v := n.DriverInfo["ipmi_disable_boot_timeout"]; v != nil {
		keep = lenient(v)
	}
	if keep { // else the BMC drops the flags after 60 s
		out = append(out, keepFlags)
	}
	flags := types.BootOptionParam_BootFlags{BootFlagsValid: true, Persist: persistent, BIOSBootType: mode == modeUEFI, BootDeviceSelector: selectors[device]}
	if v, _ := n.Properties["vendor"].(string); mode == modeUEFI && strings.EqualFold(v, "supermicro") && device == "disk" {
		flags.BootDeviceSelector = remoteDisk
	}
	return append(out, acknowledge, setBootOption(types.BootOptionParamSelector_BootFlags, flags.Pack()))
}

func setBootOption(option types.BootOptionParamSelector, data []byte) rmcp.Request {
	return encode(&chassis.SetSystemBootOptionsParamRequest{ParamSelector: option, ParamData: data})
}

// keepFlags makes the BMC keep the flags until the machine boots (parameter 3).
var keepFlags = setBootOption(types.BootOptionParamSelector_BMCBootFlagValidBitClear,
	(&types.BootOptionParam_BMCBootFlagValidBitClear{DontClearOnCommandReceivedTimeout: true}).Pack())

// acknowledge says that the BIOS has not used the boot flags yet (IPMI v2.0, table 28-14, parameter 4). Some BIOSes ignore the
// flags if this parameter has another value. The bytes are ipmitool's: go-ipmi would set three reserved bits too.
var acknowledge = setBootOption(types.BootOptionParamSelector_BootInfoAcknowledge, []byte{0x01, 0x01})

// boot sends the commands that set a boot device, each as a call of its own. They are one change: MinCommandInterval applies before
// the first and after the last. The flags work without the acknowledgement, so a BMC need not support it.
func (d driver) boot(ctx context.Context, n *node.Node, name string, commands []rmcp.Request, p bmc.Permit) error {
	for i, raw := range commands {
		c := &engine.Call{Priv: rmcp.PrivOperator, Mutating: true, Permit: p, Follows: i > 0}
		optional := raw.Data[0] == acknowledge.Data[0]
		if optional {
			c.Spare = new(int)
		}
		_, err := d.send(ctx, n, name, c, raw)
		b := (*bmc.Error)(nil)
		switch {
		case errors.As(err, &b) && optional && (b.Unknown || isRecordError(err)):
			continue
		case b != nil && raw.Data[0] == keepFlags.Data[0] && answered(err) && !notNow(err):
			b.Err = fmt.Errorf("%w; it cannot keep boot flags for longer than 60 s: with ipmi_disable_boot_timeout false in driver_info it is not asked to", b.Err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// notNow reports whether a BMC has refused a command for the moment, which says nothing about what it supports.
func notNow(err error) bool {
	code, ok := errors.AsType[rmcp.Completion](err)
	return ok && (code.Busy() || code == 0xd5)
}

// reapply returns the commands to send before power on to BMCs that forget the boot device; nil = none.
func reapply(n *node.Node, cfg Config) ([]rmcp.Request, error) {
	b, ok := stored(n)
	if !ok {
		return nil, nil
	}
	mode, err := bootMode(n, cfg.DefaultBootMode)
	if err != nil {
		return nil, err
	}
	return bootCommands(n, b.Device, false, mode, cfg), nil
}

// stored returns the boot device from the node's record, if that overrides the BMC's.
func stored(n *node.Node) (bmc.BootDevice, bool) {
	device, _ := n.DriverInternalInfo[keyPersistent].(string)
	next, ok := n.DriverInternalInfo[keyNext].(bool)
	if !lenient(n.DriverInfo["ipmi_force_boot_device"]) || device == "" || ok && !next {
		return bmc.BootDevice{}, false
	}
	return bmc.BootDevice{Device: device, Persistent: true, Known: true}, true
}

// bootMode is the mode that a boot device is set for.
func bootMode(n *node.Node, fallback string) (string, error) {
	mode := n.DeployBootMode(fallback)
	if h := node.Capability(n.Properties, "boot_mode"); h != "" && h != mode {
		return "", invalid(n, "Boot mode %s violates node properties/capabilities, which say %s.", mode, h)
	}
	return mode, nil
}
