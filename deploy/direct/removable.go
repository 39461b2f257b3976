// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"

	"ferrite/bmc"
	"ferrite/node"
)

// removableDrive is a Drive that can hold a USB drive or a floppy disk beside the CD.
type removableDrive interface {
	// WantsRemovable reports whether driver_info asks for one with the agent's parameters.
	WantsRemovable(n *node.Node) bool
	// AttachRemovable uses an empty slot.
	AttachRemovable(ctx context.Context, n *node.Node, url string, p bmc.Permit) error
}

// removable returns nil unless a ready-made agent CD needs parameters. The conductors' own CDs carry them.
func (m mediaBoot) removable(n *node.Node) removableDrive {
	ready := m.cfg.agentISO(n, false) != "" || m.cfg.agentISO(n, true) != ""
	if drive, ok := m.drive.(removableDrive); ok && ready && drive.WantsRemovable(n) {
		return drive
	}
	return nil
}

// removableURL is where the BMC reads the parameters; "" = this boot needs none.
func (m mediaBoot) removableURL(n *node.Node) (string, error) {
	switch {
	case m.removable(n) == nil || n.BootsInstance():
		return "", nil
	case m.cfg.Server == nil:
		return "", errors.New("config_via_removable needs conductors that serve its image: set boot_listen on each")
	}
	return m.cfg.Server.RemovableURL(n, m.bmcHost(n))
}

// insert attaches the CD, and the parameters if they are wanted.
func (m mediaBoot) insert(ctx context.Context, n *node.Node, cd string, p bmc.Permit) error {
	parameters, err := m.removableURL(n)
	if err == nil {
		cd, parameters, err = m.publish(ctx, n, cd, parameters, p)
	}
	if err == nil && m.removable(n) != nil {
		err = m.eject(ctx, n, p)
	}
	if err != nil {
		return err
	}
	if err := m.drive.AttachMedia(ctx, n, node.MediaCD, cd, p); err != nil || parameters == "" {
		return err
	}
	return m.removable(n).AttachRemovable(ctx, n, parameters, p)
}

func (m mediaBoot) eject(ctx context.Context, n *node.Node, p bmc.Permit) error {
	return m.drive.DetachMedia(ctx, n, m.devices(n), p)
}
