// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"iter"
	"slices"
	"strings"
)

// Component is a part of a machine that has firmware. A zero text is unknown.
type Component struct {
	Name     string // "bios", "bmc", "nic:ID" or an inventory name; the same after an update and in machines of one make
	Version  string `json:",omitzero"`
	Pending  string `json:",omitzero"` // a version that the BMC holds but has not activated
	ReadOnly bool   `json:",omitzero"` // the BMC says that it cannot update this component
	Stale    bool   `json:",omitzero"` // the last reading did not show it, so Version is from an earlier one

	// A Summary keeps these two only as far as Components says. The record inventory.Firmware has them.
	Label string `json:",omitzero"` // the BMC's own name
	URI   string `json:",omitzero"` // of its entry in the BMC's FirmwareInventory
}

// FirmwareInventory is a reading of all firmware that a BMC lists.
type FirmwareInventory struct {
	Components []Component `json:",omitzero"` // sorted by Name; the entries of BIOS and BMC are "bios" and "bmc"
	Ways       UpdateWays  `json:",omitzero"`
	Missing    string      `json:",omitzero"` // what could not be read, and why; "" = the reading is complete
	Off        bool        `json:",omitzero"` // the machine was not on, so the BMC may have left parts out
}

// UpdateWays is the set of ways in which a BMC takes an image. Zero is unknown. The numbers are on disk.
type UpdateWays uint8

// The members of UpdateWays.
const (
	WaysKnown     UpdateWays = 1 << iota // the BMC has answered; alone, it means that it offers none
	SimpleUpdate                         // it fetches a URL
	MultipartPush                        // MultipartHttpPushUri
	HTTPPush                             // HttpPushUri
)

// Has reports whether the BMC is known to offer one of these ways.
func (w UpdateWays) Has(ways UpdateWays) bool { return w&ways != 0 }

// MaxInventoryName is the length of the longest inventory name, in bytes.
const MaxInventoryName = 64

// IsInventoryName reports whether a name has the form of one from a BMC's firmware inventory, such as hgx_fw_gpu_0 or psu.slot.1.
// The names of IsComponent and AnyNIC are not among them.
func IsInventoryName(name string) bool {
	if IsComponent(name) || name == AnyNIC {
		return false
	}
	return name != "" && len(name) <= MaxInventoryName && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789._-") == ""
}

// Components yields each component of the machine once: first those of Firmware, then the rest of the inventory by name. It allocates
// nothing. Label is set only for nic:ID, to the adapter's model, and URI never.
func (s *Summary) Components() iter.Seq[Component] {
	return func(yield func(Component) bool) {
		for _, f := range s.Firmware {
			if !yield(s.withInventory(f)) {
				return
			}
		}
		for c := range s.Inventory.All() {
			if yielded := IsComponent(c.Name) && s.versionIndex(c.Name) >= 0; !yielded && !yield(c) {
				return
			}
		}
	}
}

// Component finds one of Components. One that is not found may still exist, unless the inventory is Complete.
func (s *Summary) Component(name string) (Component, bool) {
	if i := s.versionIndex(name); i >= 0 {
		return s.withInventory(s.Firmware[i]), true
	}
	return s.Inventory.Find(name)
}

// Complete reports whether the last reading showed the whole firmware inventory of a running machine.
func (s *Summary) Complete() bool { return !s.Inventory.IsZero() && !s.Partial }

func (s *Summary) versionIndex(name string) int {
	return slices.IndexFunc(s.Firmware, func(f FirmwareVersion) bool { return f.Component == name })
}

// withInventory adds what the inventory says about BIOS or BMC. Its spelling of the version may differ from theirs, and is not used.
func (s *Summary) withInventory(f FirmwareVersion) (c Component) {
	if !IsNIC(f.Component) {
		c, _ = s.Inventory.Find(f.Component)
	}
	return Component{Name: f.Component, Version: f.Version, Label: f.Device, Pending: c.Pending, ReadOnly: c.ReadOnly}
}
