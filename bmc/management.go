// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"

	"ferrite/node"
)

// Every setter in this file is of class repeat (S12): it runs again after ErrPermit and after a takeover.

// VirtualMedia connects remote images to a machine as drives. A device is one of node.MediaDevices.
type VirtualMedia interface {
	Drive
	// MediaSlots lists the machine's virtual drives.
	MediaSlots(ctx context.Context, n *node.Node) ([]node.MediaSlot, error)
}

// Drive holds the image that a machine boots from.
type Drive interface {
	// AttachMedia inserts an image, replacing the one that the device holds.
	AttachMedia(ctx context.Context, n *node.Node, device, url string, p Permit) error
	// DetachMedia ejects the given devices, or all if none is given. An empty drive is not an error.
	DetachMedia(ctx context.Context, n *node.Node, devices []string, p Permit) error
}

// Indicators reads and sets a machine's LEDs.
type Indicators interface {
	// Indicators lists the LEDs with their current states.
	Indicators(ctx context.Context, n *node.Node) ([]node.Indicator, error)
	// SetIndicator sets the LED named "id@component". An unknown name or state is a *node.Error of kind Invalid.
	SetIndicator(ctx context.Context, n *node.Node, name, state string, p Permit) error
}

// BootMode reads and sets whether a machine boots by UEFI or by legacy BIOS.
type BootMode interface {
	// BootMode returns "uefi", "bios", or "" if the BMC does not report it.
	BootMode(ctx context.Context, n *node.Node) (string, error)
	// SetBootMode returns once the BMC has accepted the mode, which may take effect only at the next boot.
	SetBootMode(ctx context.Context, n *node.Node, mode string, p Permit) error
}

// SecureBoot reads and sets UEFI secure boot.
type SecureBoot interface {
	// SecureBoot returns nil if the BMC does not report the state.
	SecureBoot(ctx context.Context, n *node.Node) (*bool, error)
	// SetSecureBoot returns once the BMC has accepted the state, which may take effect only at the next boot.
	SetSecureBoot(ctx context.Context, n *node.Node, on bool, p Permit) error
}

// BIOS reads a machine's BIOS settings. Steps change them.
type BIOS interface {
	BIOSSettings(ctx context.Context, n *node.Node) ([]node.BIOSSetting, error)
}

// BIOSValues are the values of a machine's BIOS settings, by name.
type BIOSValues struct {
	Current map[string]string
	Next    map[string]string // those that the BMC holds for the next boot; they may equal the current ones
}

// BIOSValueReader reads them at less cost than BIOS does.
type BIOSValueReader interface {
	BIOSValues(ctx context.Context, n *node.Node) (BIOSValues, error)
}

// Firmware reads the versions of a machine's firmware. Steps change them.
type Firmware interface {
	FirmwareComponents(ctx context.Context, n *node.Node) ([]node.FirmwareComponent, error)
}

// FirmwareInventory reads all firmware that a BMC lists. What fails after the BMC's first answer is no error: Missing says what it is.
type FirmwareInventory interface {
	FirmwareInventory(ctx context.Context, n *node.Node) (*node.FirmwareInventory, error)
}

// Nameplate reads what a machine is, without a boot.
type Nameplate interface {
	Nameplate(ctx context.Context, n *node.Node) (*node.Nameplate, error)
}

// Passthru runs the vendor methods that the driver's skills list, each of the class that it has there.
type Passthru interface {
	Passthru(ctx context.Context, n *node.Node, method string, args map[string]any, p Permit) (map[string]any, error)
}
