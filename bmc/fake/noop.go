// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"context"
	"fmt"
	"slices"

	"ferrite/bmc"
	"ferrite/node"
)

// noop is management interface "noop": for machines whose boot device nobody can set (spec ipmi-driver.md section 5).
type noop struct{}

// Noop is the driver of management interface "noop". It bears no hardware type's name and has no power.
func Noop() *bmc.Driver {
	return &bmc.Driver{Skills: &NoopSkills, Boot: noop{}, Caps: bmc.Capabilities{BootDevices: noop{}.BootDevices(nil)}}
}

// BootDevices lists the accepted device names.
func (noop) BootDevices(*node.Node) []string { return []string{"pxe", "disk"} }

// BootDevice is always pxe, persistent.
func (noop) BootDevice(context.Context, *node.Node) (bmc.BootDevice, error) {
	return bmc.BootDevice{Device: "pxe", Persistent: true, Known: true}, nil
}

// SetBootDevice checks the name and does nothing.
func (d noop) SetBootDevice(_ context.Context, n *node.Node, device string, _ bool, _ bmc.Permit) error {
	if !slices.Contains(d.BootDevices(n), device) {
		return &node.Error{Op: "SetBootDevice", Node: n.UUID, Kind: node.Invalid, Text: fmt.Sprintf("Invalid boot device %s specified.", device)}
	}
	return nil
}
