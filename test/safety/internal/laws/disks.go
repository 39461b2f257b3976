// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"slices"

	"ferrite/test/safety/internal/timeline"
)

// This file follows a machine's disks, and has the cases in which Ferrite cannot know which disk is meant.

type disks struct {
	swapped, sparedSwapped periods       // in which any disk, or the spared one, has had another's name
	inspectedAt            timeline.Time // by the last look at the node; 0 = it has no inventory
	mixedUpAt              timeline.Time // when the spared disk has last changed
	dataNewAt, sparedNewAt timeline.Time // when these disks were last replaced
	blank                  bool          // the root disk was replaced, and has not been written since
	byInstaller            bool          // an installer has made the last change of the root disk
}

func (j *judge) renamed(e timeline.Renamed) {
	if !e.Swapped {
		j.swapped.close(j.now)
		j.sparedSwapped.close(j.now)
		return
	}
	j.swapped = j.swapped.opened(j.now)
	if slices.Contains(e.Disks[:], timeline.SparedDisk) {
		j.sparedSwapped = j.sparedSwapped.opened(j.now)
	}
}

func (j *judge) replaced(disk string) {
	delete(j.data, disk)
	switch disk {
	case timeline.RootDisk:
		j.blank = true
	case timeline.DataDisk:
		j.dataNewAt = j.now
	case timeline.SparedDisk:
		j.sparedNewAt = j.now
	}
}

func (j *judge) rootChanged() { j.changedAt, j.blank, j.byInstaller = j.now, false, j.installing }

// systemMoved follows a change of the data disk, which checkErasure has judged.
func (j *judge) systemMoved() {
	if wrote, kept := j.data[timeline.RootDisk]; kept {
		j.data[timeline.DataDisk] = wrote
		delete(j.data, timeline.RootDisk)
	}
	j.rootChanged()
}

// hasInventory reports whether the node certainly has the inventory that it has last shown.
func (j *judge) hasInventory() bool {
	unseenRewind := len(j.rewinds) > 0 && j.rewinds[len(j.rewinds)-1].state == ""
	return j.inspectedAt > 0 && !unseenRewind && !j.asked(timeline.Inspects|timeline.Deletes, j.inspectedAt)
}

// whyNotSpared applies if the skip list has a device name, and no inventory says which disk that meant.
func (j *judge) whyNotSpared() Exception {
	hints, _ := j.possibleValues(timeline.SparedBy)
	from, to := timeline.Time(0), j.now
	bothAreNewer := min(j.dataNewAt, j.sparedNewAt) > j.inspectedAt
	if j.hasInventory() && !bothAreNewer {
		from, to = j.inspectedAt-lookBack, j.inspectedAt
	}
	if slices.Contains(hints, "name") && j.sparedSwapped.overlap(from, to) {
		return SparedByName
	}
	return ""
}

// whyNotErased applies if a cleaning has spared the data disk in place of the spared one, which was judged then.
func (j *judge) whyNotErased(wrote timeline.Time) Exception {
	if j.mixedUpAt > wrote && j.sparedSwapped != nil {
		return SparedByName
	}
	return j.ifForgotten(wrote)
}

// whyWrongDisk applies if no record says that a disk has a tenant's data.
func (j *judge) whyWrongDisk(disk string, wrote timeline.Time) Exception {
	rebuilds := disk == timeline.DataDisk && j.swapped != nil && j.asked(timeline.KeepsData, wrote)
	switch {
	case disk == timeline.Volume && !j.hasInventory():
		return UnlistedVolume
	case disk == timeline.Volume:
		return j.ifForgotten(wrote)
	case rebuilds && !j.imageRecorded():
		return UnrecordedSystem
	case rebuilds:
		return j.ifForgotten(j.changedAt)
	default:
		return ""
	}
}

// imageRecorded reports whether this release has written the system as an image, for the node's present record.
func (j *judge) imageRecorded() bool {
	recordLost := j.asked(timeline.EnrollsInUse|timeline.Adopts|timeline.Installs, j.changedAt)
	return j.changedAt > j.mixed && !j.byInstaller && !recordLost
}
