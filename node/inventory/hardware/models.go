// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/placeholder"
)

// mixedModels is the argument by which a job says that its image suits machines of different makes.
const mixedModels = "allow_mixed_models"

func (u Update) checkMixedModels() error {
	if _, isBool := u[mixedModels].(bool); u[mixedModels] != nil && !isBool {
		return errors.New("wanted true or false for " + mixedModels)
	}
	return nil
}

// The traits by which machines are known to need different images.
const (
	byVendor = iota
	byModel
	byBoard
	byPartNumber
	byAdapter
)

var traitNames = [...]string{byVendor: "vendors", byModel: "models", byBoard: "boards", byPartNumber: "part numbers", byAdapter: "network adapters"}

// identity has a machine's traits in lower case; "" = unknown.
type identity [len(traitNames)]string

// genericModels are what vendors call many different boards.
var genericModels = []string{"super server", "server", "system", "computer system", "openbmc", "oem"}

// vendorAliases give one name to a vendor that BMCs, FRUs and SMBIOS spell differently. The keys are first words.
var vendorAliases = map[string]string{"hp": "hpe", "hewlett": "hpe", "super": "supermicro", "asustek": "asus", "giga": "gigabyte", "qct": "quanta"}

func (u Update) identityOf(n *node.Node) (id identity) {
	s := n.Summary()
	for trait, text := range (identity{s.Vendor, s.Model, s.BoardID, s.PartNumber, u.running(n).Label}) {
		id[trait] = strings.Join(strings.Fields(strings.ToLower(placeholder.Drop(text))), " ")
	}
	if end := strings.IndexAny(id[byVendor], " ,.-"); end > 0 {
		id[byVendor] = id[byVendor][:end]
	}
	id[byVendor] = cmp.Or(vendorAliases[id[byVendor]], id[byVendor])
	if slices.Contains(genericModels, id[byModel]) {
		id[byModel] = ""
	}
	if id[byModel] != "" || id[byBoard] != "" { // part numbers also differ between revisions of one board
		id[byPartNumber] = ""
	}
	return id
}

// CheckModels refuses one image for machines that are known to differ, which is what a selector by version alone asks for. If they are
// not known to be alike either, it returns a warning. find returns nil for a node that does not exist.
func (u Update) CheckModels(targets []inventory.JobTarget, find func(uuid string) *node.Node) (warning string, _ error) {
	var common identity
	var first [len(common)]string // the node that has each trait of common
	var known [len(common)]int
	var unnamed []string
	nodes := 0
	for _, t := range targets {
		n := find(t.UUID)
		if n == nil {
			continue
		}
		nodes++
		id, name := u.identityOf(n), cmp.Or(n.Name, n.UUID)
		for trait, value := range id {
			if value == "" {
				continue
			}
			common[trait], first[trait] = cmp.Or(common[trait], value), cmp.Or(first[trait], name)
			if known[trait]++; value != common[trait] {
				return u.mixed(fmt.Sprintf("%s and %s have different %s", first[trait], name, traitNames[trait]))
			}
		}
		if id[byModel] == "" {
			unnamed = append(unnamed, name)
		}
	}
	if nodes <= 1 || slices.Contains(known[byModel:], nodes) {
		return "", nil
	}
	return fmt.Sprintf(`The model of %s is unknown or generic, so check that the image suits them all: %s. "ferrite node firmware --refresh" asks the BMCs again.`,
		prose.Count(len(unnamed), "node"), hostrange.Shorten(hostrange.Fold(unnamed), maxNames)), nil
}

// maxNames bounds the host ranges in a message, in bytes.
const maxNames = 300

func (u Update) mixed(difference string) (warning string, _ error) {
	if u[mixedModels] == true {
		return "One image goes to machines that differ: " + difference + ".", nil
	}
	return "", &node.Error{Op: "firmware", Kind: node.Conflict, Text: "One image is refused for machines that differ: " + difference +
		". Select one model at a time, or add --allow mixed-models (" + mixedModels + " in the API) if the image suits them all."}
}
