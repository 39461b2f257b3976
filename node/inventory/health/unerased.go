// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/node"
)

// mostUnerased bounds the problems of a machine that has lost a whole controller.
const mostUnerased = 4

// Unerased returns a fault for each disk that a cleaning has missed (D5), in the order of their IDs.
func Unerased(n *node.Node) (faults []Fault) {
	disks := n.KnownDisks().Unerased()
	for _, disk := range disks[:min(len(disks), mostUnerased)] {
		id := cmp.Or(disk.Serial, disk.WWNID())
		f := Fault{
			ID: disk.FirstName + " " + id, Kind: Disk, Condition: "missing, and not erased", Severity: node.HealthWarning,
			Place: disk.FirstName, Serial: id,
			Text: fmt.Sprintf("A cleaning has not found this disk of %d GiB, so it may hold data. Replace it, or bring it back and "+
				"clean the node. If it has left for good, set driver_info.%s to true.", disk.Bytes()>>30, node.RemovedDiskKey),
		}
		if !disk.Has(node.DiskMissing) {
			f.Condition = "back, and not erased"
			f.Text = "This disk has missed a cleaning, so it may hold an earlier tenant's data. The next cleaning erases it."
		}
		faults = append(faults, f.bounded())
	}
	return byID(faults)
}

// Unerased returns those faults as the record has them.
func (r Record) Unerased() (faults []Fault) {
	for _, p := range r.Problems {
		if p.IsOpen() && p.Source == FromCleaning {
			faults = append(faults, p.Fault)
		}
	}
	return byID(faults)
}

func byID(faults []Fault) []Fault {
	slices.SortStableFunc(faults, func(a, b Fault) int { return cmp.Compare(a.ID, b.ID) })
	return slices.CompactFunc(faults, func(a, b Fault) bool { return a.ID == b.ID })
}
