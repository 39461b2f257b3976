// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"slices"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

// DiskForecast says what Bind will decide if the machine still has the disks of its newest listing.
type DiskForecast struct {
	Listed []any                 // those disks, or else the drives that a BMC has listed; nil = none are known
	Skip   rootdevice.Protection // against them

	n     *node.Node
	disks *stake.Disks
}

// RootForecast says where an image will go. The zero value says that the agent chooses.
type RootForecast struct {
	Disk     map[string]any // one of DiskForecast.Listed
	Recorded bool           // it is the disk of the last image; without Disk, no listing is stored that has it
	Guessed  bool           // an entry of the skip list that matches nothing will stop the image; with Looks, it may
	Looks    bool           // the choice depends on what the agent finds on the disks
	Gone     bool           // the intended disk was missing

	stop stake.Root
}

// Stops reports whether the image will be refused, unless the disks change.
func (r RootForecast) Stops() bool { return r.stop.Stop != 0 }

// ForecastDisks reads a node's record. inventory stands in for a missing one, and may be nil.
func ForecastDisks(n *node.Node, inventory []any) *DiskForecast {
	f := &DiskForecast{n: n, disks: stake.RecallDisks(n, inventory)}
	f.disks.Assume()
	f.Listed = f.disks.Listed
	if f.Listed == nil && n.KnownDisks() == "" {
		f.Listed = inventory
	}

	properties, _ := f.disks.Properties() // the missing disk may be back
	f.Skip = rootdevice.Protect(properties, f.Listed, f.disks.Departed()...)
	if slices.ContainsFunc(f.disks.Awaited(), func(disk *stake.Disk) bool { return disk.Pins != "" }) {
		f.Skip.Unmatched = nil // likewise
	}
	return f
}

// Outdated reports whether volumes may have been made or removed since the listing.
func (f *DiskForecast) Outdated() bool { return f.disks.Outdated() }

// Missing counts the disks that the listing lacks, and that may hold data.
func (f *DiskForecast) Missing() int { return len(f.disks.Awaited()) }

// Returned reports whether a listed disk has missed its cleaning, which stops the image of a new tenant.
func (f *DiskForecast) Returned() bool { return returned(f.n, f.disks) != nil }

// MayMistakeRoot reports whether a deployment could take a data disk for a root disk that has died.
func (f *DiskForecast) MayMistakeRoot() bool { return f.disks.MayMistakeRoot() }

// Erase lets later answers follow an erasure.
func (f *DiskForecast) Erase() { f.disks.Erased() }

// Root foresees the choice of the root disk.
func (f *DiskForecast) Root() RootForecast {
	looks := false
	root := f.disks.Root(func() rootdevice.Signatures {
		looks = true
		return nil
	})

	gone := root.Stop == stake.RootGone || root.Stop == stake.RootHintsOutdated
	switch {
	case looks:
		return RootForecast{Looks: true, Gone: gone, Guessed: root.Guessed}
	case root.Stop != 0:
		return RootForecast{Gone: gone, stop: root}
	case root.Disk == nil:
		return RootForecast{Guessed: root.Guessed}
	default:
		return RootForecast{Disk: root.Disk.Listed, Recorded: root.Disk.Content == node.DiskImage, Guessed: root.Guessed}
	}
}

// Stake returns the node in use that would lose a listed disk, and whether the disk is remote and on no inventory.
func (f *DiskForecast) Stake(place int, fleet Fleet) (holder *node.Node, unknown bool) {
	for _, disk := range f.disks.Present() {
		if disk.Listed != nil && disk.Place == place {
			verdict := f.disks.Judge(disk, fleet)
			return verdict.Holder, verdict.Row == stake.Unknown
		}
	}
	return nil, false
}

// Taken names the first unprotected disk that a node in use would lose, and that node (D4); "" = there is none.
func (f *DiskForecast) Taken(fleet Fleet) string {
	for place, disk := range f.Skip.Disks {
		if holder, _ := f.Stake(place, fleet); holder != nil && !f.Skip.Spared[place] {
			return "the disk " + node.Text(disk["name"]) + " also belongs to " + f.n.Mention(holder) + ", which is in use"
		}
	}
	return ""
}
