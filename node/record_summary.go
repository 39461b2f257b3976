// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"time"
)

// Nameplate is what a BMC reports about its machine without a boot. A zero field is unknown.
type Nameplate struct {
	Vendor, Model, Serial string
	BoardID, PartNumber   string `json:",omitzero"` // they distinguish machines with a generic Model; one model may have several part numbers
	CPUs, MemoryMB        int
	BMCVersion            string // from a driver without a firmware interface
	Board                 bool   // the machine has no name of its own, so these are the mainboard's
	Missing               string // why it is incomplete
}

// Summary is the part of a machine's hardware that selectors and columns read. Every node keeps it in memory, so it is small and bounded.
// A zero field is unknown.
type Summary struct {
	Vendor, Model, Serial string            `json:",omitzero"`
	CPUs, MemoryMB        int               `json:",omitzero"` // CPUs counts threads
	Firmware              []FirmwareVersion `json:",omitzero"` // BIOS, BMC and network adapters, sorted by Component

	// A record of 0.3.0 lacks the following fields.
	BoardID, PartNumber string        `json:",omitzero"`
	Inventory           ComponentList `json:"-"`         // the store fills it from the firmware record; Components and Component join it with Firmware
	Partial             bool          `json:",omitzero"` // the last reading of Inventory failed in part or in whole, or the machine was off
	Ways                UpdateWays    `json:",omitzero"`
	ReadAt              time.Time     `json:",omitzero"` // when the BMC last reported its firmware inventory, or that it has none
}

// MaxSummaryFirmware bounds Summary.Firmware. BIOS and BMC sort before the adapters.
const MaxSummaryFirmware = 16

// FirmwareVersion is the version that one component runs.
type FirmwareVersion struct {
	Component, Version string
	Device             string `json:",omitzero"` // model of a network adapter
}

// AnyNIC stands for the components of all network adapters.
const AnyNIC = "nic"

// IsNIC reports whether a component is a network adapter: nic:ID.
func IsNIC(component string) bool {
	return len(component) > len("nic:") && component[:len("nic:")] == "nic:"
}

// IsComponent reports whether a name has the form of one of Ironic's components. IsInventoryName covers the others.
func IsComponent(name string) bool { return name == "bios" || name == "bmc" || IsNIC(name) }

var unknownHardware Summary

// Summary returns the node's Hardware, or an empty one. It must not be changed.
func (n *Node) Summary() *Summary { return cmp.Or(n.Hardware, &unknownHardware) }

type (
	// RefreshHardware is POST x/nodes/NODE/hardware/refresh: the owner reads nameplate, firmware and BIOS settings from the BMC, without the lock. Reply: nil.
	RefreshHardware struct {
		Routine  bool     `json:",omitzero"` // a reading without news is not stored, and its reply is HardwareUnchanged
		Settings []string `json:",omitzero"` // with Routine: the sorted names of the BIOS settings that matter; none = they are not read
	}
	// HardwareUnchanged says whether the BIOS settings were among what is unchanged.
	HardwareUnchanged struct{ Settings bool }
	// RecordHardware has the actor store such a reading, if there is one, and derive the Summary again. Reply: nil.
	RecordHardware struct {
		Base    uint64 // the node's Outer before the reading
		Learned *Learned
	}
)

// MsgName names the message.
func (RefreshHardware) MsgName() string { return "RefreshHardware" }
func (RecordHardware) MsgName() string  { return "RecordHardware" }

func (RecordHardware) Handling() Handling { return told("refresh hardware") }
