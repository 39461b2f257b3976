// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"slices"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Component is a part of a machine that has firmware. An empty text is unknown.
type Component struct {
	Name     string `json:"name"`  // for selectors and updates
	Label    string `json:"label"` // the BMC's own name, or the model of a network adapter
	Version  string `json:"version"`
	Pending  string `json:"pending"`   // a version that waits to be activated
	ReadOnly bool   `json:"read_only"` // the BMC says that it cannot update it
	Stale    bool   `json:"stale"`     // the last reading did not show it
	URI      string `json:"uri"`       // in the BMC's firmware inventory
}

// components lists BIOS, BMC and network adapters first, and then the rest of the firmware inventory.
func components(h *inventory.Hardware, f *inventory.Firmware) []Component {
	listed := map[string]node.Component{}
	for _, c := range f.Inventory.Components {
		listed[c.Name] = c
	}
	all := []Component{}
	add := func(name, version, device string) {
		if slices.ContainsFunc(all, func(c Component) bool { return c.Name == name }) {
			return
		}
		c, isListed := listed[name]
		if !isListed {
			c.Label = device
		}
		all = append(all, Component{Name: name, Label: c.Label, Version: version, Pending: c.Pending, ReadOnly: c.ReadOnly, Stale: c.Stale && c.Version == version, URI: c.URI})
	}
	for _, v := range versions(h, f) {
		add(v.Component, v.Version, v.Device)
	}
	for _, c := range f.Components { // those whose version is a placeholder
		add(text(c.Component), "", label(c.Model))
	}
	for _, c := range f.Inventory.Components {
		add(c.Name, c.Version, "")
	}
	return all
}
