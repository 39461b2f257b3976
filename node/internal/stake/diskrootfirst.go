// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"cmp"
	"slices"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

// firstImage chooses a disk where none is known to hold an image.
func (c *rootChoice) firstImage() Root {
	erased := disksWhere(c.fitting, holding(node.DiskErased))
	if disk := cmp.Or(preferDisks(disksWhere(erased, c.hadName), c.hasName)...); disk != nil {
		return Root{Disk: cmp.Or(c.spareBefore(disk), disk)}
	}

	if card := c.systemCard(); card != nil {
		return Root{Disk: card, Guessed: true}
	}

	named, planned := firstDisk(c.fitting, c.hasName), c.planned()
	switch {
	case named == nil && planned == nil:
		return c.noneNamed()
	case slices.Contains(erased, named):
		return Root{Disk: named}
	case Reinstalls(c.n) || cmp.Or(planned, named).Content == node.DiskUsed:
		root := c.findSystem(named, planned)
		root.Unproven = root.Stop == 0 && root.Disk.Content == node.DiskUsed && c.MayMistakeRoot()
		return root
	case planned == nil:
		return Root{Disk: named, Guessed: c.only() == nil}
	case planned.missing():
		return c.replacement(planned)
	case len(c.names) > 0 && named != nil && named.Content == node.DiskAdded: // both disks were first listed under that name
		return c.chosen(nil)
	default:
		return Root{Disk: planned, Guessed: c.only() == nil}
	}
}

// spareBefore returns a spare or a new, empty disk that is smaller than an erased one, and so more likely meant for the system;
// nil = there is none.
func (c *rootChoice) spareBefore(erased *Disk) *Disk {
	if len(c.names) > 0 {
		return nil
	}
	return firstDisk(c.fitting, func(d *Disk) bool {
		isNew := d.Content == node.DiskAdded && !d.OnSAN()
		comesFirst := isNew && d.Bytes() < erased.Bytes()
		return comesFirst && (d.isSpare() || c.empty(d))
	})
}

// systemCard returns a USB device that has the machine's system, as an internal SD card may; nil = there is none. Where
// the agent cannot show that, its own rule holds, by which earlier versions have chosen.
func (c *rootChoice) systemCard() *Disk {
	card := firstDisk(c.usable, func(d *Disk) bool {
		passedOver := d.OnUSB() && !slices.Contains(c.fitting, d) && d.Bytes() >= rootdevice.SmallestRoot
		return passedOver && d.Content != node.DiskAdded && c.hints.Matches(d.Listed)
	})
	if card == nil || len(c.fitting) == 0 {
		return nil
	}

	boots := c.shows(rootdevice.Bootable)
	bootsAlone := boots(card) && !slices.ContainsFunc(c.fitting, boots)
	isSmallest := len(c.hints) == 0 && card.Bytes() < c.fitting[0].Bytes()
	sparesData := bootsAlone && !c.empty(c.fitting[0])
	if sparesData || isSmallest && c.look()[card.Name] == 0 {
		return card
	}
	return nil
}

// planned returns the disk that the hints have meant before any repair. It may be missing; nil = there is none.
func (c *rootChoice) planned() *Disk {
	known := disksWhere(c.all, func(d *Disk) bool {
		outlived := d.missing() && d.Has(node.DiskMissed)
		return d.Content != node.DiskAdded && d.Pins == "" && !outlived
	})
	planned := firstDisk(c.ranked(known), c.hadName)
	if planned != nil && planned.present() && !slices.Contains(c.fitting, planned) {
		return nil
	}
	return planned
}

// findSystem chooses among disks that an instance has used, whose own disk is not recorded: it was adopted, or
// installed by an installer or by 0.4.0. Either argument may be nil.
func (c *rootChoice) findSystem(named, planned *Disk) Root {
	lost := planned != nil && planned.missing()
	described := alone(c.fitting) && len(c.lasting) > 0
	if !lost && (described || c.only() != nil) {
		return Root{Disk: c.fitting[0]}
	}

	systems := disksWhere(c.fitting, c.shows(rootdevice.Bootable))
	meant := disksWhere(systems, func(d *Disk) bool { return c.hasName(d) || c.hadName(d) })
	switch {
	case alone(meant):
		return Root{Disk: meant[0]}
	case lost:
		return c.replacement(planned)
	case named == nil:
		return Root{Disk: planned, Stop: RootHasData}
	case c.holdsAllContent(named):
		return Root{Disk: named, Guessed: true}
	}

	// A volume of a storage system is no spare part, and may be another machine's.
	empty := disksWhere(c.fitting, func(d *Disk) bool { return c.hasName(d) && !d.OnSAN() && c.empty(d) })
	if len(empty) > 0 && len(meant) == 0 {
		return Root{Disk: preferDisks(empty, holding(node.DiskAdded))[0]}
	}

	// The hints or the agent's own rule count, unless the machine contradicts them.
	unchanged := named == planned && named.Name == named.FirstName
	namedAlone := len(c.names) > 0 && len(systems) == 0
	mirrored := !slices.ContainsFunc(systems, func(d *Disk) bool { return d.Size != named.Size })
	bootsAsMeant := slices.Contains(systems, named) && (len(c.hints) > 0 || mirrored)
	likely := namedAlone || bootsAsMeant
	if unchanged && (likely || c.look() == nil) {
		return Root{Disk: named, Guessed: true}
	}
	return Root{Disk: named, Stop: RootHasData}
}

// holdsAllContent reports whether the machine still has the disks of its inspection, and all others look empty. The
// system must then be on this one, even without a boot partition.
func (c *rootChoice) holdsAllContent(disk *Disk) bool {
	mayHaveSystem := func(d *Disk) bool { return !d.isPathTo(disk) && !c.empty(d) }
	return c.complete() && !slices.ContainsFunc(c.all, mayHaveSystem)
}
