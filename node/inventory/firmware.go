// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node"
)

// Firmware holds the firmware versions of a node's components. The node's owner writes it (S2) when a driver reports them.
type Firmware struct {
	UUID       string // of the node
	Components []FirmwareComponent
	CreatedAt  time.Time
	UpdatedAt  time.Time

	Nameplate node.Nameplate
	ReadAt    time.Time // of the nameplate

	Inventory       node.FirmwareInventory `json:",omitzero"` // Ironic's route does not show it
	InventoryReadAt time.Time              `json:",omitzero"`

	Packed PackedComponents `json:",omitzero"` // stands for Inventory.Components where the store has not read them, as in a change; zero after Get

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// PackedComponents is the stored form of the components of a firmware inventory.
type PackedComponents struct {
	List         node.ComponentList
	Labels, URIs string
}

// FirmwareComponent is the version record of one component. "" is the wire's null.
type FirmwareComponent struct {
	Component                   string
	InitialVersion              string // the first one reported
	CurrentVersion              string
	LastVersionFlashed          string // by a step
	Vendor, Model, SerialNumber string
	CreatedAt, UpdatedAt        time.Time

	Unlisted bool `json:",omitzero"` // the last reading of the whole machine did not show it
}

// FirmwareRules only describe the record: no request changes it.
var FirmwareRules = resource(Resource[Firmware]{
	Object: "firmware", Title: "Firmware",
	Head: func(x *Firmware) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
})

// maxComponents bounds the record, whose names come from BMCs and step arguments. The oldest components are dropped first.
const maxComponents = 256

// Merge returns a copy of x, which may be nil, with the reported versions. Components missing from the report stay, because BMCs
// omit network cards while the machine is off.
func (x *Firmware) Merge(uuid string, reported []node.FirmwareComponent, now time.Time) *Firmware {
	y := &Firmware{UUID: uuid, CreatedAt: now}
	if x != nil {
		y.Components, y.CreatedAt, y.UpdatedAt = slices.Clone(x.Components), x.CreatedAt, now
		y.Nameplate, y.ReadAt, y.Inventory, y.InventoryReadAt = x.Nameplate, x.ReadAt, x.Inventory, x.InventoryReadAt
	}
	for _, r := range reported {
		at := slices.IndexFunc(y.Components, func(c FirmwareComponent) bool { return c.Component == r.Component })
		if at < 0 {
			y.Components = append(y.Components, FirmwareComponent{Component: r.Component, CreatedAt: now}.with(r))
			y.Components = y.Components[max(0, len(y.Components)-maxComponents):]
		} else if c := y.Components[at].with(r); c != y.Components[at] {
			c.UpdatedAt = now
			y.Components[at] = c
		}
	}
	return y
}

// SetNameplate stores a reading. What it lacks stays, because BMCs report less while they start or while the machine is off.
func (x *Firmware) SetNameplate(p node.Nameplate, now time.Time) {
	old := x.Nameplate
	if p.Model+p.Serial == "" && old.Model+old.Serial != "" {
		p.Vendor, p.Model, p.Serial, p.Board = old.Vendor, old.Model, old.Serial, old.Board
	}
	if !differ(p.Serial, old.Serial) && !differ(p.Model, old.Model) {
		p.Vendor, p.Model, p.Serial = cmp.Or(p.Vendor, old.Vendor), cmp.Or(p.Model, old.Model), cmp.Or(p.Serial, old.Serial)
		p.BoardID, p.PartNumber = cmp.Or(p.BoardID, old.BoardID), cmp.Or(p.PartNumber, old.PartNumber)
	}
	p.CPUs, p.MemoryMB = cmp.Or(p.CPUs, old.CPUs), cmp.Or(p.MemoryMB, old.MemoryMB)
	x.Nameplate, x.ReadAt = p, now
}

// differ reports whether two texts are known and different.
func differ(a, b string) bool { return a != "" && b != "" && a != b }

func (c FirmwareComponent) with(r node.FirmwareComponent) FirmwareComponent {
	c.InitialVersion, c.CurrentVersion = cmp.Or(c.InitialVersion, r.Version), cmp.Or(r.Version, c.CurrentVersion)
	c.Vendor, c.Model, c.SerialNumber = cmp.Or(r.Vendor, c.Vendor), cmp.Or(r.Model, c.Model), cmp.Or(r.SerialNumber, c.SerialNumber)
	if r.Flashed {
		c.LastVersionFlashed = r.Version
	}
	return c
}
