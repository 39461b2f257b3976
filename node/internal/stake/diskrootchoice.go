// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"cmp"
	"slices"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// rootChoice holds what the choice of a root disk goes by.
type rootChoice struct {
	*Disks
	hints, lasting, names rootdevice.Hints

	usable  []*Disk // listed, and not protected
	fitting []*Disk // those that suit the lasting hints, in the agent's order of preference
	look    func() rootdevice.Signatures

	image        *Disk // of the last image, perhaps missing; nil = none is known
	choice, lost *Disk // see choose
}

func (d *Disks) newRootChoice(look func() rootdevice.Signatures) *rootChoice {
	hints := rootHints(d.n)
	c := &rootChoice{Disks: d, hints: hints, lasting: hints.Lasting(), names: hints.ByBoot(), look: look}
	c.usable = disksWhere(d.all, func(disk *Disk) bool { return disk.Listed != nil && disk.Pins == "" })
	c.fitting = c.ranked(c.usable)
	c.image = c.lastImage()
	return c
}

// choose returns the disk that the agent's own rule takes, by the names of the inspection, and the missing disk that
// would have got the image. Either may be nil.
func (c *rootChoice) choose() (choice, lost *Disk) {
	named := disksWhere(c.fitting, c.hasName)
	if len(c.hints) > 0 {
		slices.SortStableFunc(named, func(a, b *Disk) int { return cmp.Compare(a.Place, b.Place) })
	}
	choice = cmp.Or(named...)

	planned := c.planned()
	switch {
	case c.image != nil:
		return choice, c.image
	case planned != nil && planned.missing():
		lost = planned
	case planned != nil && !c.displaces(choice, planned):
		choice = planned
	}

	if card := c.systemCard(choice); card != nil {
		c.fitting = append(c.fitting, card)
		return card, nil
	}
	return choice, lost
}

// planned returns the disk that the hints have meant before any repair. It may be missing; nil = there is none.
func (c *rootChoice) planned() *Disk {
	known := disksWhere(c.all, func(d *Disk) bool {
		expected := d.missing() && !d.Has(node.DiskMissed) && d.Pins == ""
		counts := expected || slices.Contains(c.fitting, d)
		return counts && d.Content != node.DiskAdded && c.hadName(d)
	})
	erasedFirst := preferDisks(c.ranked(known), holding(node.DiskErased))
	return cmp.Or(preferDisks(erasedFirst, c.hasName)...)
}

// displaces reports whether a disk has been added, and comes before the planned one. d may be nil.
func (c *rootChoice) displaces(d, planned *Disk) bool {
	if d == nil || d.Content != node.DiskAdded {
		return false
	}
	smallerSpare := d.Has(node.DiskSpare) && d.Bytes() < planned.Bytes()
	return smallerSpare || c.empty(d) && !c.boots(planned)
}

// systemCard returns a USB device that has the system, if passing it over would cost data; nil = there is none.
func (c *rootChoice) systemCard(choice *Disk) *Disk {
	if choice == nil || choice.OnUSB() || choice.Content == node.DiskErased {
		return nil
	}

	card := firstDisk(c.usable, func(d *Disk) bool {
		fits := d.OnUSB() && d.Bytes() >= rootdevice.SmallestRoot && c.hints.Matches(d.Listed)
		if !fits || d.Content == node.DiskAdded {
			return false
		}
		agentTakesIt := len(c.hints) == 0 && d.Bytes() < choice.Bytes()
		return c.boots(d) || c.look() == nil && agentTakesIt
	})
	if card == nil || c.empty(choice) || slices.ContainsFunc(c.fitting, c.boots) {
		return nil
	}
	return card
}

// ArrayMembers says for each Present disk whether a configuration's software arrays lie on it, by the inventory's names.
func (d *Disks) ArrayMembers(config map[string]any) []bool {
	present := d.Present()
	if len(config) == 0 {
		return make([]bool, len(present))
	}
	var disks []map[string]any
	for _, disk := range present {
		disks = append(disks, disk.AsFirstListed())
	}
	return rootdevice.ArrayMembers(config, disks)
}

// lastImage leaves out a disk whose place a software array has taken, and a card that a free node now protects.
func (c *rootChoice) lastImage() *Disk {
	image := firstDisk(c.all, holding(node.DiskImage))
	if image == nil || image.IsArray() && image.missing() {
		return nil
	}
	if image.OnUSB() && image.Pins != "" && !Reinstalls(c.n) {
		return nil
	}

	at := slices.Index(c.Present(), image)
	if at >= 0 && !image.IsArray() && c.ArrayMembers(c.n.RaidConfig)[at] {
		return nil
	}
	return image
}

// redirects reports whether the user has changed the hints so that they may mean another disk than that of the image.
func (c *rootChoice) redirects() bool {
	if c.hints.Digest() == c.list.Hints {
		return false
	}
	renamed := len(c.names) > 0 && c.names.Digest() != c.list.NameHints
	return renamed || !c.lasting.Matches(c.image.Map())
}

// ranked returns the disks that suit the lasting hints. Without hints, the agent prefers the smallest.
func (c *rootChoice) ranked(disks []*Disk) []*Disk {
	disks = disksWhere(disks, func(disk *Disk) bool {
		if len(c.lasting) > 0 {
			return c.lasting.Matches(disk.Map())
		}
		named := len(c.names) > 0 && !disk.OnUSB() && c.hasName(disk)
		return disk.Bytes() >= rootdevice.SmallestRoot || named
	})
	if len(c.hints) == 0 {
		slices.SortStableFunc(disks, func(a, b *Disk) int {
			return cmp.Or(cmp.Compare(a.Bytes(), b.Bytes()), cmp.Compare(a.FirstName, b.FirstName))
		})
	}

	return preferDisks(disks, func(disk *Disk) bool {
		meant := len(c.names) > 0 && c.hadName(disk) && disk.Content != node.DiskAdded
		return !disk.Has(node.DiskUnplanned) && (!disk.OnUSB() || meant)
	})
}

func (c *rootChoice) hasName(d *Disk) bool { return len(c.names) == 0 || c.names.Matches(d.Map()) }
func (c *rootChoice) hadName(d *Disk) bool {
	return len(c.names) == 0 || c.names.Matches(d.AsFirstListed())
}

func (c *rootChoice) boots(d *Disk) bool { return c.look()[d.Name] == rootdevice.Bootable }
func (c *rootChoice) mayBoot(d *Disk) bool {
	return c.look() == nil || c.look()[d.Name] >= rootdevice.MayBoot
}

func (c *rootChoice) empty(d *Disk) bool {
	return d.Content == node.DiskErased || c.look()[d.Name] == rootdevice.Blank
}

// vacant reports whether a disk is empty, or a spare whose content is nobody's or cannot be shown.
func (c *rootChoice) vacant(d *Disk) bool {
	replacesUnused := d.Content == node.DiskAdded && d.Has(node.DiskSpare)
	unseenSpare := d.Has(node.DiskArrived) && c.inLostPlace(d) && c.look() == nil
	return replacesUnused || unseenSpare || c.empty(d)
}

func (c *rootChoice) inLostPlace(d *Disk) bool { return c.lost != nil && c.lost.mayBeReplacedBy(d) }

func (c *rootChoice) replacesLost(d *Disk) bool {
	return d.Content == node.DiskAdded && c.inLostPlace(d)
}

// inDoubt reports whether the hints' name has meant another disk that is still there.
func (c *rootChoice) inDoubt(named *Disk) bool {
	hadIt := func(d *Disk) bool { return c.hadName(d) && !c.hasName(d) && !d.isPathTo(named) }
	return slices.ContainsFunc(c.fitting, hadIt)
}

// alone reports whether disks are all paths to one.
func alone(disks []*Disk) bool {
	return len(disks) > 0 && !slices.ContainsFunc(disks, func(d *Disk) bool { return !d.isPathTo(disks[0]) })
}

// complete reports whether the machine still has all disks of an inspection.
func (d *Disks) complete() bool {
	return d.list.Inspected && !slices.ContainsFunc(d.all, (*Disk).missing)
}

// describingHints do not pass to a data disk when the root disk fails, as a device name or a size may.
var describingHints = []string{"serial", "wwn", "wwn_with_extension", "model", "by_path"}

// MayMistakeRoot reports whether neither the record nor the hints would show that a tenant's root disk has failed.
func (d *Disks) MayMistakeRoot() bool {
	known := slices.ContainsFunc(d.all, holding(node.DiskImage)) || rootHints(d.n).Has(describingHints...)
	hadTenant := Reinstalls(d.n) || d.n.Machine.Copy().HadTenant
	return hadTenant && !known && !d.complete()
}
