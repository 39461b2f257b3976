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
	listedAt, pinnedAt     timeline.Time // when an agent has last worked on the disks; the same before the spared one had another name
	movedAt                timeline.Time // when the system has last gone to the other disk
	mixedUpAt              timeline.Time // when the spared disk has last changed
	dataNewAt, sparedNewAt timeline.Time // when these disks were last replaced
	blank                  bool          // the root disk was replaced, and has not been written since
	pulled                 bool          // there is no data disk
	byInstaller            bool          // an installer has made the last change of the root disk
}

func (j *judge) wrote(at timeline.Time) {
	j.data[timeline.RootDisk], j.data[timeline.Volume] = at, at
	if !j.pulled {
		j.data[timeline.DataDisk] = at
	}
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
		j.pulled = false
	case timeline.SparedDisk:
		j.sparedNewAt = j.now
	}
}

func (j *judge) rootChanged() {
	j.changedAt, j.blank, j.byInstaller = j.now, false, j.installing
	if j.installing {
		return
	}
	j.listedAt = j.now
	if j.sparedSwapped == nil {
		j.pinnedAt = j.now
	}
}

// remembers reports whether the node certainly still has what an agent has listed at a time; 0 = none has.
func (j *judge) remembers(listed timeline.Time) bool {
	return listed > 0 && !j.forgotten(listed) && !j.asked(timeline.Deletes, listed)
}

// systemMoved follows a change of the data disk, which checkErasure has judged.
func (j *judge) systemMoved() {
	if wrote, kept := j.data[timeline.RootDisk]; kept {
		j.data[timeline.DataDisk] = wrote
		delete(j.data, timeline.RootDisk)
	}
	j.movedAt = j.now
	j.rootChanged()
}

// hasInventory reports whether the node certainly has the inventory that it has last shown.
func (j *judge) hasInventory() bool {
	unseenRewind := len(j.rewinds) > 0 && j.rewinds[len(j.rewinds)-1].state == ""
	return j.inspectedAt > 0 && !unseenRewind && !j.asked(timeline.Inspects|timeline.Deletes, j.inspectedAt)
}

// whyNotSpared applies if the skip list has a device name, and no listing says which disk that meant.
func (j *judge) whyNotSpared() Exception {
	_, respelled := j.lastMatching(func(r timeline.Request) bool { return r.Sets[timeline.SparedBy] != "" }, j.pinnedAt-lookBack)
	if j.remembers(j.pinnedAt) && !respelled && j.sparedNewAt < j.pinnedAt {
		return ""
	}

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
	switch {
	case disk == timeline.Volume && !j.hasInventory() && !j.remembers(j.listedAt):
		return UnlistedVolume
	case disk == timeline.Volume:
		return j.ifForgotten(wrote)
	case disk == timeline.DataDisk && j.asked(timeline.KeepsData, wrote):
		return j.ifForgotten(j.movedAt)
	default:
		return ""
	}
}
