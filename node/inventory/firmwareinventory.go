// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Bounds of a stored firmware inventory, in bytes. With maxComponents, they keep the record small.
const (
	maxComponentText = 80
	maxComponentURI  = 256
	maxMissing       = 400
	maxListed        = 12 << 10 // all names and versions, which the node keeps in memory
)

// SetInventory stores a reading of the firmware inventory. A component that it lacks keeps its version and becomes stale. It is dropped
// only if it is stale already and a complete reading of a running machine does not list it.
func (x *Firmware) SetInventory(read node.FirmwareInventory, now time.Time) {
	old, all, versions := x.Inventory, map[string]node.Component{}, map[string]string{}
	if len(read.Components) == 0 && len(old.Components) > 0 {
		read.Missing = cmp.Or(read.Missing, "firmware inventory: the BMC lists nothing")
	}
	complete := read.Missing == "" && !read.Off && len(read.Components) > 0
	for _, c := range old.Components {
		if versions[c.Name] = c.Version; !c.Stale || !complete {
			c.Stale = true
			all[c.Name] = c
		}
	}
	for _, c := range read.Components {
		if c.Name != "bios" && c.Name != "bmc" && !node.IsInventoryName(c.Name) {
			continue
		}
		c = storable(c)
		if earlier := versions[c.Name]; c.Version == "" && earlier != "" {
			c.Version, c.Stale = earlier, true
		}
		all[c.Name] = c
	}
	x.Inventory = node.FirmwareInventory{Ways: cmp.Or(read.Ways, old.Ways), Missing: clean(read.Missing, maxMissing), Off: read.Off}
	if x.Inventory.Components = fitting(all); len(x.Inventory.Components) < len(all) {
		x.Inventory.Missing = cmp.Or(x.Inventory.Missing, "firmware inventory: the BMC lists more than Ferrite stores")
	}
	if read.Missing == "" || len(read.Components) > 0 {
		x.InventoryReadAt = now
	}
}

// fitting returns the components that fit the bounds, sorted by name. Stale ones are left out first.
func fitting(all map[string]node.Component) (kept []node.Component) {
	var fresh, stale []node.Component
	for _, c := range all {
		if c.Stale {
			stale = append(stale, c)
		} else {
			fresh = append(fresh, c)
		}
	}
	byName := func(a, b node.Component) int { return strings.Compare(a.Name, b.Name) }
	slices.SortFunc(fresh, byName)
	slices.SortFunc(stale, byName)
	size := 0
	for _, c := range slices.Concat(fresh, stale) {
		if size += len(c.Name) + len(c.Version) + len(c.Pending); size > maxListed || len(kept) == maxComponents {
			break
		}
		kept = append(kept, c)
	}
	slices.SortFunc(kept, byName)
	return kept
}

func storable(c node.Component) node.Component {
	c.Version, c.Pending, c.Label = clean(c.Version, maxComponentText), clean(c.Pending, maxComponentText), clean(c.Label, maxComponentText)
	if len(c.URI) > maxComponentURI || strings.Contains(c.URI, "\n") { // a part of it would name another resource
		c.URI = ""
	}
	return c
}

// clean returns one printable line of at most size bytes.
func clean(text string, size int) string {
	text = strings.TrimSpace(prose.Printable(node.MaskURLs(text)))
	return strings.ToValidUTF8(text[:min(len(text), size)], "")
}
