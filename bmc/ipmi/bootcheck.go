// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"context"
	"fmt"

	"github.com/bougou/go-ipmi/pkg/command/chassis"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// bootReadings is how often the flags are read before they count as dropped. Some BMCs store them a moment after their answer.
const bootReadings = 3

// keyReadBack is the key of driver_info that is set to false for a BMC that misreports its boot device.
const keyReadBack = "ipmi_read_back"

// remoteDisk is the selector with which Supermicro's firmware boots UEFI from the disk.
const remoteDisk = types.BootDeviceSelectorForceRemoteMedia

func (d driver) readBootFlags(ctx context.Context, n *node.Node, c *engine.Call) ([]byte, error) {
	c.Priv = rmcp.PrivOperator
	return d.send(ctx, n, "chassis bootparam get 5", c, encode(&chassis.GetSystemBootOptionsParamRequest{ParamSelector: types.BootOptionParamSelector_BootFlags}))
}

// bootFlags is the answer to Get System Boot Options for parameter 5.
type bootFlags struct {
	types.BootOptionParam_BootFlags
	device  string // "" = a selector that has no name in the API
	expired bool   // the flags were used or have timed out, though the device often remains set
}

// Unpack refuses an answer for another parameter. Some BMCs store only the device and no flags, which does not count as expired.
func (f *bootFlags) Unpack(data []byte) error {
	var res chassis.GetSystemBootOptionsParamResponse
	if err := res.Unpack(data); err != nil || res.ParamSelector != types.BootOptionParamSelector_BootFlags {
		return cmp.Or(err, fmt.Errorf("it is about parameter %d", res.ParamSelector))
	}
	err := f.BootOptionParam_BootFlags.Unpack(res.ParamData[:5])
	f.expired = res.ParamData[0] != 0 && !f.BootFlagsValid
	for name, selector := range selectors {
		if selector == f.BootDeviceSelector {
			f.device = name
		}
	}
	return err
}

// parseBoot returns the boot device of an answer to readBootFlags. A malformed answer means unknown.
func parseBoot(data []byte) bmc.BootDevice {
	var flags bootFlags
	if err := unpack(types.CommandGetSystemBootOptions, data, &flags); err != nil || flags.expired {
		return bmc.BootDevice{Known: err == nil}
	}
	return bmc.BootDevice{Device: flags.device, Persistent: flags.Persist, Known: true}
}

// otherDevice returns the device that boot flags select in place of the wanted one. "" means that they prove no such thing: many BMCs
// report the valid, EFI and persistence bits wrongly, answer with zeros whatever is set, or use selectors of their own.
func otherDevice(data []byte, wanted string) string {
	var flags bootFlags
	if unpack(types.CommandGetSystemBootOptions, data, &flags) != nil {
		return ""
	}
	found := flags.device
	if flags.BootDeviceSelector == remoteDisk && wanted != "cdrom" { // the standard calls it remote media
		found = "disk"
	}
	isDisk := func(device string) bool { return device == "disk" || device == "safe" }
	if found == wanted || isDisk(found) && isDisk(wanted) {
		return ""
	}
	return found
}

// showsNoDevice reports whether boot flags select nothing. The BMC has dropped them, or is one of those that misreport them.
func showsNoDevice(data []byte) bool {
	var flags bootFlags
	if unpack(types.CommandGetSystemBootOptions, data, &flags) != nil {
		return false
	}
	return flags.expired || flags.BootDeviceSelector == types.BootDeviceSelectorNoOverride
}

// confirmBoot fails if the BMC reports another device than it has just accepted: the machine would start what is on its disk. A BMC that
// reports no device gets the command setFlags again after each reading, and is believed after the last. One that is known to forget or
// misreport the device is believed at once.
func (d driver) confirmBoot(ctx context.Context, n *node.Node, device string, setFlags rmcp.Request, p bmc.Permit) error {
	if v := n.DriverInfo[keyReadBack]; v != nil && !lenient(v) || lenient(n.DriverInfo["ipmi_force_boot_device"]) {
		return nil
	}
	for reading := 1; ; reading++ {
		data, err := d.readBootFlags(ctx, n, &engine.Call{Spare: new(bootReadings)})
		found := otherDevice(data, device)
		switch {
		case err != nil && !isRecordError(err):
			return err
		case showsNoDevice(data) && reading < bootReadings:
			if !ctxtime.Sleep(ctx, d.e.cfg.BusyDelay) {
				return ctx.Err()
			}
			again := &engine.Call{Priv: rmcp.PrivOperator, Mutating: true, Permit: p, Follows: true}
			if _, err := d.send(ctx, n, "chassis bootdev "+device, again, setFlags); err != nil {
				return err
			}
			continue
		case found == "":
			return nil
		case reading < bootReadings:
			if ctxtime.Sleep(ctx, d.e.cfg.BusyDelay) {
				continue
			}
		}
		t, _ := d.e.target(n) // the commands have used it
		return &bmc.Error{By: engine.Protocol, Command: "chassis bootdev " + device, Address: t.String(), Err: fmt.Errorf(
			"the BMC has accepted the boot device, but reports %s; if it is known to misreport it, set %s=false in driver_info", found, keyReadBack)}
	}
}
