// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"fmt"
	"slices"
	"strconv"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// This file says what the record of an erasure may claim of each disk (D6).

// Proven follows the Renew of an erasure's report, and comes before Erased. It leaves out the disks that an earlier
// erasure has found gone.
func (d *Disks) Proven(step string, report *node.DiskReport) (all []node.ErasureDisk) {
	sparesArrays := len(rootdevice.Protect(d.n.Properties, nil).Arrays) > 0 // the agent does not say which disks they lie on
	hasArrays := slices.ContainsFunc(d.all, isArray)                        // it passes over their members, with all other partitions
	for _, disk := range d.all {
		mayBeMember := hasArrays && !isArray(disk)
		method, named := report.Erased[disk.Name]
		mayBeSpared := sparesArrays || disk.wasPinned && !named
		switch {
		case disk.Has(node.DiskRemoved) && disk.Has(node.DiskMissed):
		case disk.Has(node.DiskRemoved):
			all = append(all, disk.shown(node.ResultRemoved, ""))
		case disk.Pins != "":
			all = append(all, disk.shown(node.ResultSpared, ""))
		case disk.missing(), report.Erased != nil && !named:
			all = append(all, disk.shown(node.ResultMissed, ""))
		case mayBeSpared, mayBeMember, report.MayKeepData:
			all = append(all, disk.shown(node.ResultUnconfirmed, method))
		case step == node.FullErasureStep:
			all = append(all, disk.shown(node.ResultErased, method))
		default:
			all = append(all, disk.shown(node.ResultMetadata, method))
		}
	}
	return all
}

// Unproven returns the machine's disks for an erasure that no agent has reported on.
func (d *Disks) Unproven() (all []node.ErasureDisk) {
	for _, disk := range d.all {
		if !disk.Has(node.DiskRemoved) {
			all = append(all, disk.shown(node.ResultUnconfirmed, ""))
		}
	}
	return all
}

func (d *Disk) shown(result node.ErasureResult, method string) node.ErasureDisk {
	size, _ := strconv.ParseInt(d.Size, 10, 64) // 0 = not known
	short := func(text string) string { return fmt.Sprintf("%.100s", text) }
	return node.ErasureDisk{
		Serial: short(d.Serial), WWN: short(d.WWNID()), Device: short(d.Name), Model: short(d.Model), Bytes: size,
		Result: result, Method: short(node.MaskURLs(method)),
	}
}

func isArray(d *Disk) bool { return d.Listed != nil && rootdevice.IsArray(d.Listed) }
