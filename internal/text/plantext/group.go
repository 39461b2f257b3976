// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plantext

import (
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
)

// Group is some nodes with the same loss. Package client documents the fields.
type Group struct {
	Nodes string
	Count int

	InUse, Lost, StopsSystem, DestroysData bool
	Refused, Unchanged, Starts             bool

	Disks              []Disk
	ErasesUnknownDisks bool
	Firmware           []string
	Image              string
	Installer          bool // it is an installer that puts disks at risk
	Resets             bool // the machines are reset where others are switched off
}

// Disk is a disk with its fate, as the API spells it.
type Disk struct{ Name, Fate string }

// Fates of a disk.
const (
	spared  = "spared"
	erased  = "erased"
	written = "written"
	atRisk  = "at risk"
)

// Losses names what each node of the group loses, so that plans can be compared.
func (g Group) Losses() (all []string) {
	if g.endsInstance() {
		all = append(all, "instance")
	}
	if g.isForgotten() {
		all = append(all, "node")
	}
	if g.losesData() {
		all = append(all, "data")
	}
	if g.StopsSystem {
		all = append(all, "power")
	}
	return append(all, g.Firmware...)
}

func (g Group) isHarmed() bool { return len(g.Losses()) > 0 }

func (g Group) isAffected() bool { return g.isHarmed() || g.Starts }

func (g Group) endsInstance() bool { return g.Lost && !g.isForgotten() }

// isForgotten reports whether machines in use lose their nodes, and stay as they are.
func (g Group) isForgotten() bool { return g.Lost && !g.DestroysData && !g.changesDisks() }

func (g Group) losesData() bool { return g.changesDisks() || g.DestroysData && !g.Lost }

func (g Group) changesDisks() bool { return g.ErasesUnknownDisks || g.changedDisks() > 0 }

func (g Group) changedDisks() (count int) {
	for _, d := range g.Disks {
		if d.Fate != spared {
			count++
		}
	}
	return count
}

// heaviestFirst orders groups: machines in use, then those that lose unknown disks, then by the number of disks that they lose.
func heaviestFirst(a, b Group) int {
	rank := map[bool]int{true: 1}
	weight := func(g Group) []int {
		return []int{rank[g.Lost], rank[g.InUse], rank[g.ErasesUnknownDisks], g.changedDisks()}
	}
	return slices.Compare(weight(b), weight(a))
}

// merge returns the nodes of some groups as one, which is in use if all of them are.
func merge(groups []Group, wanted func(Group) bool) Group {
	all := Group{InUse: true}
	var ranges []string
	for _, g := range groups {
		if wanted(g) {
			ranges = append(ranges, g.Nodes)
			all.Count += g.Count
			all.InUse = all.InUse && g.InUse
		}
	}

	all.Nodes = strings.Join(ranges, ",")
	if names, err := hostrange.Expand(all.Nodes, all.Count); err == nil && len(names) == all.Count {
		all.Nodes = hostrange.Fold(names)
	}
	return all
}
