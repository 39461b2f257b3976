// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"

	"ferrite/bmc"
	"ferrite/node"
)

// instanceSecureBoot is the key of driver_internal_info that says that secure boot was switched on for the instance.
const instanceSecureBoot = "redfish_instance_secure_boot"

// syncBoot gives a machine the boot mode and secure boot that its flow asks for, and notes the changes in l. Flows boot the machine
// afterwards, which applies pending changes.
func (d driver) syncBoot(ctx context.Context, n *node.Node, persistent bool, p bmc.Permit, l *node.Learned) error {
	if n.Intent == nil || len(n.Intent.Steps) == 0 {
		return nil
	}
	secure := n.BootIsForInstance(persistent) && n.WantsSecureBoot()
	if !secure && n.DriverInternalInfo[instanceSecureBoot] == true { // a ramdisk may be unsigned
		if err := d.SetSecureBoot(ctx, n, false, p); err != nil {
			return err
		}
		l.Internal[instanceSecureBoot], l.SecureBoot = nil, &secure
	}
	if err := d.syncBootMode(ctx, n, p, l); err != nil || !secure {
		return err
	}
	l.Internal[instanceSecureBoot], l.SecureBoot = true, &secure
	return d.SetSecureBoot(ctx, n, true, p)
}

// syncBootMode leaves a machine alone if no mode is requested, or its BMC reports none. The instance is then installed for the mode in
// which the agent boots, which may have been changed since the node was managed.
func (d driver) syncBootMode(ctx context.Context, n *node.Node, p bmc.Permit, l *node.Learned) error {
	want := n.RequestedBootMode()
	if want == "" {
		l.BootMode, _ = d.BootMode(ctx, n) // without an answer, the recorded mode stays
		return nil
	}
	if mode, err := d.BootMode(ctx, n); err != nil || mode == "" || mode == want {
		return err
	}
	l.BootMode = want
	return d.SetBootMode(ctx, n, want, p)
}
