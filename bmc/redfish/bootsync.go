// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"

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
		if l.SecureBoot = readStaged(ctx, d, n, l, false, d.SecureBoot); !l.BootStaged {
			l.Internal[instanceSecureBoot] = nil
		}
	}
	if err := d.syncBootMode(ctx, n, p, l); err != nil || !secure {
		return err
	}
	if err := d.SetSecureBoot(ctx, n, true, p); err != nil {
		return err
	}
	l.Internal[instanceSecureBoot], l.SecureBoot = true, readStaged(ctx, d, n, l, true, d.SecureBoot)
	return nil
}

// readStaged returns the value to record for a setting that the BMC has accepted. One that does not show yet is checked after the boot.
func readStaged[T comparable](ctx context.Context, d driver, n *node.Node, l *node.Learned, wanted T, read func(context.Context, *node.Node) (*T, error)) *T {
	if t, _ := d.target(n); !t.readBack { // the change has used it
		return &wanted
	}
	found, err := read(ctx, n)
	if err == nil && (found == nil || *found == wanted) {
		return &wanted
	}
	l.BootStaged = true
	return found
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
		l.BootMode = mode // the record may still have the mode of a disabled override
		return err
	}
	if doubtsStatedMode(n) {
		if keeps, err := query(ctx, d, n, "get boot mode", (*machine).keepsMode); keeps || err != nil {
			return err
		}
	}
	if err := d.SetBootMode(ctx, n, want, p); err != nil {
		return err
	}
	found := readStaged(ctx, d, n, l, want, func(ctx context.Context, n *node.Node) (*string, error) {
		mode, err := d.BootMode(ctx, n)
		return &mode, err
	})
	l.BootMode = *found
	return nil
}

// checkBootSettings waits until a boot has applied the staged settings. It fails if an instance is being installed for another mode
// than the machine has, or starts without the secure boot that it asks for. Other values are only recorded.
func (m *machine) checkBootSettings(args object) (*node.Learned, error) {
	n, instance, l := m.node, args.Bool(node.ForInstance), &node.Learned{}
	limit := m.cfg.Retry / 2 // a running agent shows that the firmware is done
	if instance {
		limit = biosTime / defaultPause * m.cfg.Pause
	} else if n.ProvisionState != node.Deploying {
		limit = 0
	}
	err := m.poll(limit, func() (err error) {
		if err = m.refresh(); err != nil {
			return err
		}
		if l.BootMode, err = m.bootMode(); err != nil {
			return err
		}
		if l.SecureBoot, err = m.secureBoot(); err != nil {
			return err
		}
		if want := n.RequestedBootMode(); want != "" && n.ProvisionState == node.Deploying && cmp.Or(l.BootMode, want) != want {
			return differs("the boot mode", l.BootMode, want)
		}
		if instance && n.WantsSecureBoot() && l.SecureBoot != nil && !*l.SecureBoot {
			return differs("secure boot", "off", "on")
		}
		return nil
	})
	if !instance && l.SecureBoot != nil && !*l.SecureBoot {
		l.Internal = map[string]any{instanceSecureBoot: nil}
	}
	found, pending := errors.AsType[notYet](err)
	switch {
	case !instance && n.ProvisionState != node.Deploying, !m.readBack:
		return l, nil
	case pending && m.ctx.Err() == nil:
		return nil, refusal(n, node.Internal, "The BMC has accepted the boot settings, but after the boot %s. Change it in the BIOS; %s.", string(found), ifMisreported)
	default:
		return l, err
	}
}
