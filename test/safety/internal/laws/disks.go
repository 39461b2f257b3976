// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"cmp"
	"slices"

	"ferrite/test/safety/internal/timeline"
)

// This file follows a machine's disks.

type disks struct {
	sparedSwapped periods       // in which the spared disk has had another's name
	rootSwapped   bool          // the root disk and the data disk have exchanged their names at some time
	dataFirst     bool          // with that: an agent without hints would take the data disk
	movedAt       timeline.Time // when the system has last gone to the other disk
	blank         bool          // the root disk was replaced, and has not been written since
	pulled        bool          // there is no data disk
	byInstaller   bool          // an installer has made the last change of the root disk

	reachedBy map[string]Exception // by disk: what leads its next change there
	keptBy    Exception            // what has kept a step from the data disk since the tenant's last write
}

func (j *judge) wrote(at timeline.Time) {
	j.keptBy = ""
	j.data[timeline.RootDisk], j.data[timeline.Volume] = at, at
	if !j.pulled {
		j.data[timeline.DataDisk] = at
	}
}

func (j *judge) renamed(e timeline.Renamed) {
	switch {
	case !slices.Contains(e.Disks[:], timeline.SparedDisk):
		j.rootSwapped = true
		j.dataFirst = !j.dataFirst
	case e.Swapped:
		j.sparedSwapped = j.sparedSwapped.opened(j.now)
	default:
		j.sparedSwapped.close(j.now)
	}
}

func (j *judge) replaced(disk string) {
	delete(j.data, disk)
	switch disk {
	case timeline.RootDisk:
		j.blank = true
	case timeline.DataDisk:
		j.pulled = false
	}
}

func (j *judge) rootChanged() {
	j.changedAt, j.blank, j.byInstaller = j.now, false, j.installing
	j.keptBy = cmp.Or(j.keptBy, j.ifMisnamed())
}

// systemMoved follows a change of the data disk, which checkErasure has judged.
func (j *judge) systemMoved() {
	if wrote, kept := j.data[timeline.RootDisk]; kept {
		j.data[timeline.DataDisk] = wrote
		delete(j.data, timeline.RootDisk)
	}
	j.movedAt = j.now
	j.dataFirst = !j.dataFirst
	j.rootChanged()
}

// whyNotErased applies if a cleaning has missed the data disk, or the records its tenant.
func (j *judge) whyNotErased(wrote timeline.Time) Exception {
	return cmp.Or(j.keptBy, j.ifForgotten(wrote), j.ifMisled(Data, wrote))
}
