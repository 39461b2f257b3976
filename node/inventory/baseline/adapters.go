// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/placeholder"
)

// meansAnyAdapter reports whether an entry has one image for network adapters of any model.
func (c Component) meansAnyAdapter() bool {
	matchesAdapters := strings.HasPrefix(c.Component, "nic:") && strings.HasSuffix(c.Component, "*")
	return matchesAdapters && c.URL != "" && c.Device == ""
}

// maxNamed bounds the kinds of adapters in a message.
const maxNamed = 4

// CheckAdapters refuses an image whose entry means network adapters that differ on some machines. Adapters that have its version count
// too, because they show what the image is for. mixedModels allows different models of one make, with a warning.
func (image Image) CheckAdapters(machines iter.Seq[Changes], mixedModels bool) (warning string, _ error) {
	if !image.entry.meansAnyAdapter() {
		return "", nil
	}
	var makes, models, kinds []string
	for machine := range machines {
		for _, i := range machine.components {
			if !image.entry.means(i) {
				continue
			}
			maker, model := placeholder.Drop(i.Make), placeholder.Drop(i.Device)
			brand, _, _ := strings.Cut(strings.ToLower(maker), " ") // without "Inc." and the like
			makes, models = withNew(makes, strings.TrimRight(brand, ",.")), withNew(models, strings.ToLower(model))
			kinds = withNew(kinds, strings.TrimSpace(maker+" "+model))
		}
	}
	if len(makes) <= 1 && len(models) <= 1 {
		return "", nil
	}
	difference := fmt.Sprintf("%s means %s", image.Component, prose.Visible(prose.And(kinds)))
	if len(makes) <= 1 && mixedModels {
		return "One image goes to network adapters that differ: " + difference + ".", nil
	}
	text := "One image is refused for network adapters that differ: " + difference + `. Give the entry a device, as "ferrite baseline capture" does`
	if len(makes) <= 1 {
		text += ", or add --allow mixed-models (allow_mixed_models in the API) if the image suits them all"
	}
	return "", &node.Error{Op: "baseline", Kind: node.Conflict, Text: text + "."}
}

// withNew adds a text to a list, unless it is empty or listed, or the list is full.
func withNew(list []string, text string) []string {
	if text == "" || len(list) == maxNamed || slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// adapterModels returns a text that is equal for machines whose summaries have the same models of network adapters.
func adapterModels(s *node.Summary) string {
	var models []string
	for _, f := range s.Firmware {
		models = append(models, f.Device)
	}
	slices.Sort(models)
	return strings.Join(slices.Compact(models), "\n")
}
