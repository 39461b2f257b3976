// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"cmp"
	"slices"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// This file is the table "Which disk gets the image" of invariant D3. The first row that fits decides.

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

// Root says where an image goes.
type Root struct {
	Disk *Disk // nil = the agent chooses an array, or reports that no disk fits
	Stop RootStop

	Guessed bool // the disk may be one that an unmatched entry of the skip list is meant to protect
}

// Root chooses the disk for an image. look asks the agent what is on the disks. That is slow, so it is called only where
// the record does not decide; the caller keeps its answer.
func (d *Disks) Root(look func() rootdevice.Signatures) Root {
	c := d.newRootChoice(look)
	redirected := c.image != nil && c.redirects()
	stays := c.image != nil && c.image.present() && !redirected
	unknownSystem := d.n.Deployed() && !slices.ContainsFunc(d.all, holding(node.DiskImage))
	mayBeOnArray := unknownSystem && slices.ContainsFunc(c.usable, (*Disk).IsArray)
	switch {
	case stays && c.image.Pins != "":
		return Root{Disk: c.image, Stop: RootProtected}
	case stays: // row 1
		return Root{Disk: c.image}
	case c.hints.Spells("serial", "wwn", "wwn_with_extension"): // row 2
		return c.identified()
	case redirected: // row 2
		return c.chosen()
	case c.image == nil && !mayBeOnArray && slices.Contains(d.ArrayMembers(d.n.RaidConfig), true):
		return Root{Guessed: true}
	}

	c.choice, c.lost = c.choose()
	hadTenant := Reinstalls(d.n) || slices.ContainsFunc(c.fitting, holding(node.DiskUsed))
	switch {
	case c.choice == nil && c.lost == nil:
		return c.noneNamed()
	case c.choice != nil && c.choice.Content == node.DiskErased: // row 3
		return Root{Disk: c.choice}
	case c.lost == nil && !hadTenant: // row 3
		isSpare := c.choice.Content == node.DiskAdded && c.vacant(c.choice)
		return Root{Disk: c.choice, Guessed: !alone(c.fitting) && !isSpare}
	case c.lost == nil && alone(c.fitting) && c.complete(): // rows 4 to 6, whatever it holds
		return Root{Disk: c.choice}
	case unknownSystem: // row 4
		return c.withoutRecord()
	default:
		return c.byContent()
	}
}

// withoutRecord has the row for a rebuild of a system whose disk is not recorded. It takes only a disk that has no rival.
func (c *rootChoice) withoutRecord() Root {
	rivals := c.fitting
	if len(c.names) > 0 && c.choice != nil && c.choice.IsArray() { // its members boot too, and it has no serial number
		rivals = disksWhere(rivals, (*Disk).IsArray)
	}
	systems := disksWhere(rivals, c.boots)
	mayHaveDied := c.lost != nil || len(c.ranked(c.Awaited())) > 0
	mayBeOnCard := len(systems) == 0 && len(c.ranked(disksWhere(c.usable, c.boots))) > 0
	if alone(rivals) && !mayHaveDied && !mayBeOnCard {
		return c.byContent()
	}

	added := preferDisks(disksWhere(rivals, holding(node.DiskAdded)), c.inLostPlace)
	spares := disksWhere(added, func(d *Disk) bool { return c.isOpen(d) && c.empty(d) })
	usual := cmp.Or(c.lost, c.choice)
	switch {
	case alone(systems) && (systems[0].Bytes() <= usual.Bytes() || c.replacesLost(systems[0])): // a larger one may hold an old system
		return Root{Disk: systems[0]}
	case len(systems) == 0 && alone(spares) && !c.complete():
		return Root{Disk: spares[0], Guessed: c.replacesProtected(spares[0])}
	case alone(rivals) && c.replacesLost(rivals[0]):
		return Root{Disk: rivals[0]}
	case c.lost != nil && len(systems) == 0:
		return Root{Disk: c.lost, Stop: RootGone}
	default:
		return Root{Disk: cmp.Or(c.choice, c.lost), Stop: RootHasData, Guessed: c.lost == nil}
	}
}

// byContent has the rows for disks that may hold a tenant's data.
func (c *rootChoice) byContent() Root {
	open := disksWhere(c.fitting, c.isOpen)
	systems, vacant := disksWhere(open, c.boots), disksWhere(open, c.vacant)
	unrecorded := c.lost == nil
	copied, spares := firstDisk(systems, c.replacesLost), preferDisks(vacant, c.inLostPlace)
	if c.choice != nil && c.replacesLost(c.choice) { // an empty disk elsewhere may hold raw data
		spares = disksWhere(vacant, c.inLostPlace)
	}

	switch {
	case slices.Contains(vacant, c.choice): // row 5
		return Root{Disk: c.choice}
	case slices.Contains(systems, c.choice): // row 5
		return Root{Disk: c.choice, Guessed: !alone(systems)}
	case unrecorded && alone(systems) && systems[0].Bytes() <= c.choice.Bytes(): // row 6
		return Root{Disk: systems[0]}
	case unrecorded && len(systems) > 0: // row 6: it may be a data disk with an old boot partition
		return Root{Disk: c.choice, Stop: RootHasData}
	case c.image == nil && copied != nil: // row 6
		return Root{Disk: copied}
	case unrecorded && c.complete(): // row 6
		return Root{Disk: c.choice, Guessed: true}
	case len(spares) > 0: // row 7
		return Root{Disk: spares[0], Guessed: c.replacesProtected(spares[0])}
	case slices.Contains(open, c.choice) && c.resemblesRoot(): // row 8
		return Root{Disk: c.choice, Guessed: !alone(c.fitting)}
	case unrecorded: // row 9
		return Root{Disk: c.choice, Stop: RootHasData}
	default: // row 9
		return Root{Disk: c.lost, Stop: RootGone}
	}
}

// replacesProtected reports whether a disk has the place of a protected one that is gone.
func (c *rootChoice) replacesProtected(d *Disk) bool {
	return !c.inLostPlace(d) && slices.ContainsFunc(c.all, func(old *Disk) bool {
		return old.missing() && old.Pins != "" && old.mayBeReplacedBy(d)
	})
}

// isOpen reports whether rows 4 to 8 may take a disk. A stick or a volume of a storage system is no spare part.
func (c *rootChoice) isOpen(d *Disk) bool {
	switch {
	case c.lost == nil:
		return d == c.choice || c.boots(d) || !d.OnSAN()
	case d.Content == node.DiskUsed: // beside a recorded image, it is a data disk
		return c.image == nil && c.boots(d)
	case d.OnUSB():
		return c.lost.OnUSB()
	default:
		return !d.OnSAN() || c.lost.OnSAN()
	}
}

// resemblesRoot reports whether the choice may be written although it holds something (row 8).
func (c *rootChoice) resemblesRoot() bool {
	onlyFit, isNew, free := alone(c.fitting), c.choice.Has(node.DiskArrived), !Reinstalls(c.n)
	switch {
	case c.lost == nil:
		unrivaled := onlyFit && (free || c.hints.Has(describingHints...))
		return unrivaled || slices.ContainsFunc(c.Present(), c.mayBoot)
	case c.inLostPlace(c.choice):
		return isNew || onlyFit
	case c.lost.Content == node.DiskFound: // no instance has used the machine
		return onlyFit && free
	default:
		slotUnknown := isNew && c.choice.Path == ""
		intended := free || len(c.lasting) > 0
		return slotUnknown && onlyFit && intended
	}
}

// identified follows hints with a serial number or WWN.
func (c *rootChoice) identified() Root {
	disk := firstDisk(c.usable, func(d *Disk) bool { return c.hints.Matches(d.Listed) })
	namesLostDisk := c.image != nil && c.image.missing() && c.hints.Matches(c.image.Map())
	if disk == nil && namesLostDisk {
		return Root{Disk: c.image, Stop: RootHintsOutdated}
	}
	return Root{Disk: disk}
}

// chosen follows new hints. A name in them means the present one.
func (c *rootChoice) chosen() Root {
	named := disksWhere(c.fitting, c.hasName)
	if len(named) == 0 {
		return c.noneNamed()
	}
	if !alone(named) {
		named = preferDisks(named, func(d *Disk) bool { return d == c.image })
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
