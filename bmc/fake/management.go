// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"ferrite/bmc"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// The setters only check and wait: the rules record each setting in the node, and the getters read it from there.

var mediaTypes = map[string][]string{node.MediaCD: {"CD", "DVD"}, node.MediaDisk: {"USBStick"}, node.MediaFloppy: {"Floppy"}}

// set checks the permit and takes the management delay.
func (f *driver) set(ctx context.Context, p bmc.Permit) error {
	if err := permitted(ctx, p); err != nil {
		return err
	}
	return f.wait(ctx, "management")
}

// MediaSlots has one drive of each type.
func (*driver) MediaSlots(_ context.Context, n *node.Node) ([]node.MediaSlot, error) {
	var slots []node.MediaSlot
	for _, device := range node.MediaDevices {
		image := n.RecordedMedia(device)
		slots = append(slots, node.MediaSlot{Types: mediaTypes[device], Inserted: image != "", Image: image})
	}
	return slots, nil
}

// AttachMedia accepts any image and never fetches it.
func (f *driver) AttachMedia(ctx context.Context, _ *node.Node, _, _ string, p bmc.Permit) error {
	return f.set(ctx, p)
}

// DetachMedia accepts any devices.
func (f *driver) DetachMedia(ctx context.Context, _ *node.Node, _ []string, p bmc.Permit) error {
	return f.set(ctx, p)
}

// indicators are those of Ironic's fake (spec fake-driver.md).
func indicators(n *node.Node) []node.Indicator {
	return []node.Indicator{
		{Name: "led-0@chassis", Component: "chassis", ReadOnly: true, States: []string{"off", "on"}, State: "on"},
		{Name: "led@system", Component: "system", States: []string{"blinking", "off", "on"}, State: cmp.Or(n.RecordedIndicator("led@system"), "on")},
	}
}

// Indicators lists two LEDs, both on at first.
func (*driver) Indicators(_ context.Context, n *node.Node) ([]node.Indicator, error) {
	return indicators(n), nil
}

// SetIndicator refuses unknown and read-only LEDs.
func (f *driver) SetIndicator(ctx context.Context, n *node.Node, name, state string, p bmc.Permit) error {
	all := indicators(n)
	switch at := slices.IndexFunc(all, func(x node.Indicator) bool { return x.Name == name }); {
	case at < 0:
		return invalid(n, "Node %s has no indicator %q.", n.UUID, name)
	case all[at].ReadOnly:
		return invalid(n, "Indicator %s of node %s is read-only.", name, n.UUID)
	case !slices.Contains(all[at].States, state):
		return invalid(n, "Invalid state of indicator %s: wanted one of %s, found %q.", name, prose.OneOf(all[at].States), state)
	}
	return f.set(ctx, p)
}

// BootMode is the recorded one.
func (*driver) BootMode(_ context.Context, n *node.Node) (string, error) { return n.BootMode, nil }

// SetBootMode refuses legacy BIOS while secure boot is on, as machines do.
func (f *driver) SetBootMode(ctx context.Context, n *node.Node, mode string, p bmc.Permit) error {
	if mode == "bios" && n.SecureBoot != nil && *n.SecureBoot {
		return invalid(n, "Secure boot of node %s requires UEFI: turn it off first.", n.UUID)
	}
	return f.set(ctx, p)
}

// SecureBoot is the recorded state.
func (*driver) SecureBoot(_ context.Context, n *node.Node) (*bool, error) { return n.SecureBoot, nil }

// SetSecureBoot refuses to turn it on in legacy BIOS mode, as machines do.
func (f *driver) SetSecureBoot(ctx context.Context, n *node.Node, on bool, p bmc.Permit) error {
	if on && n.BootMode == "bios" {
		return invalid(n, "Configuring secure boot requires UEFI for node %s", n.UUID)
	}
	return f.set(ctx, p)
}

func invalid(n *node.Node, format string, args ...any) error {
	return &node.Error{Node: n.UUID, Kind: node.Invalid, Text: fmt.Sprintf(format, args...)}
}
