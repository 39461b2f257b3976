// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"cmp"
	"slices"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

// RootStop is why no disk may get an image.
type RootStop uint8

// The reasons. Root.Disk is the disk that each speaks of.
const (
	RootProtected     RootStop = iota + 1 // the last image is on a disk that is protected now
	RootGone                              // the intended disk is missing, and each other may hold data
	RootHasData                           // the disk may hold data, and nothing shows that it is meant
	RootInDoubt                           // the name in the hints has passed to this disk from another
	RootHintsOutdated                     // the hints identify the disk of the last image, which is missing
)

// Root says where an image goes (D3).
type Root struct {
	Disk *Disk // nil = the agent chooses an array, or reports that no disk fits
	Stop RootStop

	Guessed  bool // only the agent's own rule speaks for the disk, which may hold data
	Unproven bool // an instance's own disk may have died unnoticed, and left this one; see Disks.LostSystem
}

// rootChoice holds what the choice of a root disk goes by.
type rootChoice struct {
	*Disks
	hints, lasting, names rootdevice.Hints

	usable  []*Disk // listed, and not protected
	fitting []*Disk // those that suit the lasting hints, in the agent's order of preference
	look    func() rootdevice.Signatures
}

// Root chooses the disk for an image. look asks the agent what is on the disks. That is slow, so it is called only where
// the record does not decide; the caller keeps its answer.
func (d *Disks) Root(look func() rootdevice.Signatures) Root {
	hints := rootHints(d.n)
	c := &rootChoice{Disks: d, hints: hints, lasting: hints.Lasting(), names: hints.ByBoot(), look: look}
	c.usable = disksWhere(d.all, func(disk *Disk) bool { return disk.Listed != nil && disk.Pins == "" })
	c.fitting = c.ranked(c.usable)

	image := c.image()
	redirected := image != nil && c.redirects(image)
	switch {
	case image != nil && image.present() && !redirected:
		if image.Pins != "" {
			return Root{Disk: image, Stop: RootProtected}
		}
		return Root{Disk: image}
	case hints.Spells("serial", "wwn", "wwn_with_extension"):
		return c.identified(image)
	case redirected:
		return c.chosen(image)
	case image != nil:
		return c.replacement(image)
	case slices.Contains(d.ArrayMembers(d.n.RaidConfig), true):
		return Root{Guessed: true}
	default:
		return c.firstImage()
	}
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

// image returns the disk of the last image, which may be missing; nil = none is known, or a software array has its place.
func (c *rootChoice) image() *Disk {
	image := firstDisk(c.all, holding(node.DiskImage))
	if image == nil || image.IsArray() && image.missing() {
		return nil
	}
	at := slices.Index(c.Present(), image)
	if at >= 0 && !image.IsArray() && c.ArrayMembers(c.n.RaidConfig)[at] {
		return nil
	}
	return image
}

// redirects reports whether the user has changed the hints so that they may mean another disk than that of the image.
func (c *rootChoice) redirects(image *Disk) bool {
	if c.hints.Digest() == c.list.Hints {
		return false
	}
	renamed := len(c.names) > 0 && c.names.Digest() != c.list.NameHints
	return renamed || !c.lasting.Matches(image.Map())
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

func (c *rootChoice) shows(signature rootdevice.Signature) func(*Disk) bool {
	return func(d *Disk) bool { return c.look()[d.Name] == signature }
}

func (c *rootChoice) empty(d *Disk) bool {
	return d.Content == node.DiskErased || c.look()[d.Name] == rootdevice.Blank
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

// only returns the machine's only disk if it fits; nil otherwise. Sticks and cards do not count beside another disk.
func (c *rootChoice) only() *Disk {
	disks := preferDisks(c.Present(), func(d *Disk) bool { return !d.OnUSB() && d.Bytes() >= rootdevice.SmallestRoot })
	if !alone(disks) || !slices.Contains(c.fitting, disks[0]) {
		return nil
	}
	return disks[0]
}

// identified follows hints with a serial number or WWN. image may be nil.
func (c *rootChoice) identified(image *Disk) Root {
	disk := firstDisk(c.usable, func(d *Disk) bool { return c.hints.Matches(d.Listed) })
	namesLostDisk := image != nil && image.missing() && c.hints.Matches(image.Map())
	if disk == nil && namesLostDisk {
		return Root{Disk: image, Stop: RootHintsOutdated}
	}
	return Root{Disk: disk}
}

// chosen follows new hints. A name in them means the present one.
func (c *rootChoice) chosen(image *Disk) Root {
	named := disksWhere(c.fitting, c.hasName)
	if len(named) == 0 {
		return c.noneNamed()
	}
	if !alone(named) {
		named = preferDisks(named, func(d *Disk) bool { return d == image })
		named = preferDisks(named, c.empty)
	}
	if c.inDoubt(named[0]) && !c.empty(named[0]) {
		return Root{Disk: named[0], Stop: RootInDoubt}
	}
	return Root{Disk: named[0]}
}

// noneNamed leaves it to the agent to report that no disk fits, unless it would take one that was passed over.
func (c *rootChoice) noneNamed() Root {
	matches := func(d *Disk) bool { return len(c.hints) > 0 && c.hints.Matches(d.Listed) }
	if taken := firstDisk(c.usable, matches); taken != nil {
		return Root{Disk: taken, Stop: RootHasData}
	}
	return Root{}
}
