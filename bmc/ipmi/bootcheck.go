// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// bootReadings is how often the flags are read before they count as dropped. Some BMCs store them a moment after their answer.
const bootReadings = 3

// keyReadBack is the key of driver_info that is set to false for a BMC that misreports its boot device.
const keyReadBack = "ipmi_read_back"

// remoteDisk is the selector with which Supermicro's firmware boots UEFI from the disk.
const remoteDisk = 9

func (d driver) readBootFlags(ctx context.Context, n *node.Node, c *engine.Call) ([]byte, error) {
	c.Priv = rmcp.PrivOperator
	return d.send(ctx, n, "chassis bootparam get 5", c, rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdGetBootOptions, Data: []byte{0x05, 0, 0}})
}

// otherDevice returns the device that boot flags select in place of the wanted one. "" means that they prove no such thing: many BMCs
// report the valid, EFI and persistence bits wrongly, answer with zeros whatever is set, or use selectors of their own.
func otherDevice(data []byte, wanted string) string {
	if !parseBoot(data).Known {
		return ""
	}
	selector := data[3] >> 2 & 0x0f
	found := deviceNames[selector]
	if selector == remoteDisk && wanted != "cdrom" { // the standard calls it remote media
		found = "disk"
	}
	isDisk := func(device string) bool { return device == "disk" || device == "safe" }
	if found == wanted || isDisk(found) && isDisk(wanted) {
		return ""
	}
	return found
}

// confirmBoot fails if the BMC reports another device than it has just accepted: the machine would start what is on its disk. A BMC that
// reports no device is believed, and so is one that is known to forget or misreport it.
func (d driver) confirmBoot(ctx context.Context, n *node.Node, device string) error {
	if v := n.DriverInfo[keyReadBack]; v != nil && !lenient(v) || lenient(n.DriverInfo["ipmi_force_boot_device"]) {
		return nil
	}
	for reading := 1; ; reading++ {
		data, err := d.readBootFlags(ctx, n, &engine.Call{Spare: new(bootReadings)})
		found := otherDevice(data, device)
		switch {
		case err != nil && !told(err):
			return err
		case found == "":
			return nil
		case reading < bootReadings:
			select {
			case <-time.After(d.e.cfg.BusyDelay):
				continue
			case <-ctx.Done():
			}
		}
		t, _ := d.e.target(n) // the commands have used it
		return &bmc.Error{By: engine.Protocol, Command: "chassis bootdev " + device, Address: t.String(), Err: fmt.Errorf(
			"the BMC has accepted the boot device, but reports %s; if it is known to misreport it, set %s=false in driver_info", found, keyReadBack)}
	}
}
