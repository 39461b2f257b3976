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

// Noop is the driver of the interfaces named "noop". It bears no hardware type's name and has no power.
func Noop() *bmc.Driver {
	return &bmc.Driver{Skills: &NoopSkills, Boot: noop{}, Steps: noop{}, Caps: bmc.Capabilities{BootDevices: noop{}.BootDevices(nil)}}
}

// RunStep accepts the steps of deploy interface "noop", and does nothing.
func (noop) RunStep(_ context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if s := c.Step; !NoopSkills.Runs(s) {
		return bmc.StepResult{}, &node.Error{Op: "RunStep", Node: c.Node.UUID, Kind: node.Unsupported, Text: fmt.Sprintf("node does not support this step: %s.%s", s.Interface, s.Step)}
	}
	return bmc.StepResult{}, nil
}

// BootDevices lists the accepted device names.
func (noop) BootDevices(*node.Node) []string { return []string{"pxe", "disk"} }

// BootDevice is always pxe, persistent.
func (noop) BootDevice(context.Context, *node.Node) (bmc.BootDevice, error) {
	return bmc.BootDevice{Device: "pxe", Persistent: true, Known: true}, nil
}

// SetBootDevice checks the name and does nothing.
func (d noop) SetBootDevice(_ context.Context, n *node.Node, device string, _ bool, _ bmc.Permit) (*node.Learned, error) {
	if !slices.Contains(d.BootDevices(n), device) {
		return nil, &node.Error{Op: "SetBootDevice", Node: n.UUID, Kind: node.Invalid, Text: fmt.Sprintf("Invalid boot device %s specified.", device)}
	}
	return nil, nil
}
