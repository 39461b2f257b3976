// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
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

// remoteDisk is the selector with which Supermicro's firmware boots UEFI from the disk.
const remoteDisk = 9

func (d driver) readBootFlags(ctx context.Context, n *node.Node, c *engine.Call) ([]byte, error) {
	c.Priv = rmcp.PrivOperator
	return d.send(ctx, n, "chassis bootparam get 5", c, rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdGetBootOptions, Data: []byte{0x05, 0, 0}})
}

// confirmBoot fails if the BMC reports another device than it has just accepted: the machine would start what is on its disk. A BMC that
// cannot report its flags is believed, and so is one that is known to forget them.
func (d driver) confirmBoot(ctx context.Context, n *node.Node, device string) error {
	if lenient(n.DriverInfo["ipmi_force_boot_device"]) {
		return nil
	}
	for reading := 1; ; reading++ {
		data, err := d.readBootFlags(ctx, n, &engine.Call{Spare: new(bootReadings)})
		found := parseBoot(data)
		switch {
		case err != nil && !told(err):
			return err
		case !found.Known, found.Device == device, device == "disk" && data[3]>>2&0x0f == remoteDisk:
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
			"the BMC has accepted the boot device, but reports %s; if it is known to misreport it, set ipmi_force_boot_device in driver_info", cmp.Or(found.Device, "none"))}
	}
}
