// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"slices"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

// This file keeps a rebuild from the data disk of an instance whose own disk has died before it was ever recorded (D3).

// MayMistakeRoot reports whether neither the record nor the hints would show that an instance has lost its root disk. A device name
// passes to the next disk, and a size may fit that too.
func (d *Disks) MayMistakeRoot() bool {
	recorded := slices.ContainsFunc(d.all, holding(node.DiskImage))
	named := rootHints(d.n).Has("serial", "wwn", "wwn_with_extension", "model", "by_path")
	return Reinstalls(d.n) && !recorded && !named && !d.complete()
}

// LostSystem reports whether the agent shows that a chosen disk holds data, and that the machine can boot from none of its disks.
func (d *Disks) LostSystem(chosen *Disk, shown rootdevice.Signatures) bool {
	mayBoot := func(disk *Disk) bool { return shown[disk.Name] >= rootdevice.MayBoot }
	return shown[chosen.Name] == rootdevice.Formatted && !slices.ContainsFunc(d.Present(), mayBoot)
}

// complete reports whether the machine still has all disks of an inspection.
func (d *Disks) complete() bool {
	return d.list.Inspected && !slices.ContainsFunc(d.all, (*Disk).missing)
}
