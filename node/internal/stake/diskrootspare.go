// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"slices"

	"ferrite/node"
)

// replacement finds a disk in place of a missing one, and spares all that may hold data.
func (c *rootChoice) replacement(gone *Disk) Root {
	candidates := disksWhere(c.fitting, func(d *Disk) bool {
		attachedAlike := d.OnUSB() == gone.OnUSB() && d.OnSAN() == gone.OnSAN()
		builtIn := !d.OnUSB() && !d.OnSAN()
		return d.Content != node.DiskUsed && (builtIn || attachedAlike)
	})
	if disk := c.soleCandidate(gone, candidates); disk != nil {
		return Root{Disk: disk}
	}

	takesPlace := func(d *Disk) bool {
		if d.Path != "" && gone.Path != "" {
			return d.Path == gone.Path
		}
		return d.Size == gone.Size && d.Model == gone.Model && d.Name == gone.Name
	}
	empty := disksWhere(candidates, func(d *Disk) bool {
		if d.Content == node.DiskFound && !c.hasName(d) {
			return false
		}
		likelySpare := d.Has(node.DiskArrived) && takesPlace(d)
		return d.isSpare() || c.empty(d) || likelySpare && c.look() == nil
	})
	empty = preferDisks(preferDisks(empty, takesPlace), c.hasName)

	if c.list.Partial && !alone(empty) { // one of them may be an old disk, with data that has no header
		empty = disksWhere(empty, gone.mayBeReplacedBy)
	}
	if len(empty) == 0 {
		return Root{Disk: gone, Stop: RootGone}
	}
	return Root{Disk: empty[0]}
}

// soleCandidate returns the machine's only disk, or a new one that alone fits a description by the user; nil = there is
// neither. It need not be empty, unless it may have been added for the instance's data.
func (c *rootChoice) soleCandidate(gone *Disk, candidates []*Disk) *Disk {
	disk := c.only()
	isOnly := slices.Contains(candidates, disk) && c.nothingBeside(gone, disk)
	if !isOnly {
		isNew := alone(c.fitting) && len(candidates) > 0 && candidates[0].Has(node.DiskArrived)
		if !isNew || !c.hints.Has("model", "by_path") {
			return nil
		}
		disk = candidates[0]
	}

	inItsPlace := gone.mayBeReplacedBy(disk) && (isOnly || disk.Path != "") // all disks of a model have one size
	mayBeData := gone.Content != node.DiskFound && disk.Has(node.DiskArrived) && !inItsPlace
	if mayBeData && !c.empty(disk) && c.look() != nil {
		return nil
	}
	return disk
}

// mayBeReplacedBy reports whether another disk has this one's slot or, where no slots are listed, its size.
func (d *Disk) mayBeReplacedBy(other *Disk) bool {
	if d.Path != "" && other.Path != "" {
		return d.Path == other.Path
	}
	return d.Size == other.Size
}

// isSpare reports whether the disk has replaced one that no instance had used. What it has brought along is nobody's.
func (d *Disk) isSpare() bool { return d.Content == node.DiskAdded && d.Has(node.DiskSpare) }

// nothingBeside reports whether the only disk cannot be a data disk that the record fails to recognize.
func (c *rootChoice) nothingBeside(gone, only *Disk) bool {
	if c.list.Partial {
		return only.Size == gone.Size || only.SerialID() != "" && only.SerialID() == gone.SerialID()
	}
	mayBeIt := func(d *Disk) bool { return d != gone && d.Content == node.DiskUsed && d.Size == only.Size }
	return !slices.ContainsFunc(c.Awaited(), mayBeIt)
}
