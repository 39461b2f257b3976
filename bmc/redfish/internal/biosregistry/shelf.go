// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package biosregistry

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	lru "github.com/hashicorp/golang-lru/v2"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// maxModels bounds a shelf, together with the bound in bytes that its caller has for the settings of one machine.
const maxModels = 32

// Shelf keeps the descriptions of settings for each model and BIOS version, so that only the first such machine is asked for its
// registry. They serve to show settings: a change is checked against the machine's own registry. It may be used from any goroutine.
type Shelf struct {
	models *lru.Cache[[sha256.Size]byte, []node.BIOSSetting]
}

// NewShelf returns an empty shelf.
func NewShelf() *Shelf {
	models, _ := lru.New[[sha256.Size]byte, []node.BIOSSetting](maxModels) // the size is valid
	return &Shelf{models}
}

// modelOf includes the names of the settings, which depend on the machine's parts.
func modelOf(system, bios object) (_ [sha256.Size]byte, known bool) {
	model := []string{system.Text("Manufacturer"), system.Text("Model"), system.Text("BiosVersion"), bios.Text("AttributeRegistry")}
	names := slices.Sorted(maps.Keys(bios.Object("Attributes")))
	return sha256.Sum256(fmt.Appendf(nil, "%q%q", model, names)), !slices.Contains(model, "")
}

// Put keeps the descriptions of a machine's settings, if they are all there and stem from a registry.
func (s *Shelf) Put(system, bios object, all []node.BIOSSetting) {
	model, known := modelOf(system, bios)
	described := slices.ContainsFunc(all, func(s node.BIOSSetting) bool { return s.Type != "" })
	if !known || !described || len(all) < len(bios.Object("Attributes")) {
		return
	}
	all = slices.Clone(all)
	for i := range all {
		all[i].Value = ""
	}
	s.models.Add(model, all)
}

// Settings returns a machine's settings, sorted by name; nil = its model is unknown, or its values do not fit the descriptions.
func (s *Shelf) Settings(system, bios object) []node.BIOSSetting {
	model, _ := modelOf(system, bios)
	all, _ := s.models.Get(model)
	all = slices.Clone(all)
	for i, setting := range all {
		current := bios.Value("Attributes", setting.Name)
		if setting.Type == "Password" || current == nil {
			continue
		}
		if all[i].Value = resource.Text(current); !resource.Permits(setting.Allowed, all[i].Value) {
			return nil
		}
	}
	return all
}
