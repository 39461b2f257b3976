// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Reading is what is known of one machine.
type Reading struct {
	Components []Installed
	Settings   []node.BIOSSetting // sorted by name
	Pending    map[string]string  // the values that settings get at the next boot
	Times      Times
}

// Installed is one component of a machine.
type Installed struct {
	Component, Version string
	Make, Device       string // the manufacturer and the model of a network adapter
	Staged             string // a version that the BMC holds but has not activated
	Updating           bool   // the BMC has a task for it
	Unconfirmed        bool   // the version is from an earlier reading than the last
	ReadOnly           bool
}

// Times says when the parts of a reading were made; zero = never.
type Times struct {
	Firmware, Settings time.Time
	Inspected          time.Time // of the BIOS version, if only an agent has reported it
}

// ReadingOf joins a node's records, either of which may be nil.
func ReadingOf(n *node.Node, firmware *inventory.Firmware, bios *inventory.BIOS) (r Reading) {
	firmware, bios = cmp.Or(firmware, &inventory.Firmware{}), cmp.Or(bios, &inventory.BIOS{})
	r.Settings, r.Pending = bios.Settings, bios.Pending
	r.Times.Firmware = cmp.Or(firmware.InventoryReadAt, firmware.ReadAt, firmware.UpdatedAt, firmware.CreatedAt)
	r.Times.Settings = cmp.Or(bios.UpdatedAt, bios.CreatedAt)
	task, _ := n.BMCTask()
	r.Components = make([]Installed, 0, len(firmware.Components)+len(firmware.Inventory.Components))
	for c := range n.Summary().Components() {
		if node.IsNIC(c.Name) { // the summary has room for only some adapters
			continue
		}
		at := slices.IndexFunc(firmware.Components, func(f inventory.FirmwareComponent) bool { return f.Component == c.Name })
		if at < 0 && c.Name == "bios" {
			r.Times.Inspected = n.InspectionFinishedAt
		}
		r.Components = append(r.Components, Installed{
			Component: c.Name, Version: c.Version, Staged: c.Pending, ReadOnly: c.ReadOnly,
			Updating: c.Name == task.Component, Unconfirmed: c.Stale || at >= 0 && firmware.Components[at].Unlisted,
		})
	}
	for _, c := range firmware.Components {
		if node.IsNIC(c.Component) && !c.Unlisted { // its name is a serial number, so a replaced adapter would stay for ever
			r.Components = append(r.Components, Installed{Component: c.Component, Version: c.CurrentVersion, Make: c.Vendor, Device: c.Model, Updating: c.Component == task.Component})
		}
	}
	return r
}

func (r Reading) setting(name string) (node.BIOSSetting, bool) {
	at, found := slices.BinarySearchFunc(r.Settings, name, func(s node.BIOSSetting, name string) int { return strings.Compare(s.Name, name) })
	if !found {
		return node.BIOSSetting{}, false
	}
	return r.Settings[at], true
}

// ReadAt returns the time of the oldest reading that a comparison rests on; zero = something was never read.
func (b *Baseline) ReadAt(t Times) time.Time {
	var used []time.Time
	if len(b.Firmware) > 0 {
		used = append(used, t.Firmware)
	}
	if len(b.BIOS) > 0 {
		used = append(used, t.Settings)
	}
	if !t.Inspected.IsZero() && slices.ContainsFunc(b.Firmware, func(c Component) bool { return c.names("bios") }) {
		used = append(used, t.Inspected)
	}
	if len(used) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(used, time.Time.Compare)
}
