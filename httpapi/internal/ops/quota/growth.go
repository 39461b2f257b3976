// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package quota

import (
	"slices"

	"ferrite/node"
	"ferrite/persistence"
)

// smallCommand is the weight up to which a command needs no room. Commands replace fields of existing records, so small ones do not add up.
const smallCommand = 1536

// Growth returns the weight that a change adds to a record; old is nil for a new one.
func Growth(old, next any) int {
	if old == nil {
		return persistence.Weight(next)
	}
	return persistence.Weight(next) - persistence.Weight(old)
}

// CommandGrowth estimates what a command to a node will store. It is 0 for those that a project needs to stop and give back its machines.
func CommandGrowth(m node.Msg) int {
	if provision, ok := m.(node.SetProvision); ok {
		return provisionGrowth(provision)
	}

	weight := persistence.Weight(m)
	if weight <= smallCommand {
		return 0
	}
	return weight
}

// storingEvents begin the flows that store a caller's steps or config drive, or what a machine reports.
var storingEvents = []string{"deploy", "rebuild", "clean", "service", "rescue", "inspect"}

func provisionGrowth(m node.SetProvision) int {
	if !slices.Contains(storingEvents, m.Event()) {
		return 0
	}

	m.Changes = nil                                      // their sender knows what they add to the record
	if drive, isText := m.Configdrive.(string); isText { // it will be stored outside the record
		m.Configdrive = node.Large{Size: len(drive)}
	}
	return persistence.Weight(m)
}
