// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import "slices"

// Index holds the serial numbers and WWNs of a listing, so that comparing all its disks parses each of them once.
type Index []indexed

type indexed struct {
	disk        map[string]any
	serial, wwn string
}

// NewIndex returns the Index of a listing from AgentDisks.
func NewIndex(disks []map[string]any) Index {
	x := make(Index, len(disks))
	for k, disk := range disks {
		x[k] = indexed{disk: disk, serial: serialOf(disk), wwn: wwnOf(disk)}
	}
	return x
}

// sharing returns the disks with the serial number or WWN of one. No others matter to Identity and Find.
func (x Index) sharing(one indexed) (disks []map[string]any) {
	for _, other := range x {
		sameSerial := one.serial != "" && one.serial == other.serial
		sameWWN := one.wwn != "" && one.wwn == other.wwn
		if sameSerial || sameWWN {
			disks = append(disks, other.disk)
		}
	}
	return disks
}

// Disk returns disk number k.
func (x Index) Disk(k int) map[string]any { return x[k].disk }

// BuiltIn returns the disks that are neither external nor remote, and have an Identity.
func (x Index) BuiltIn() (kept Index) {
	for _, one := range x {
		if External(one.disk) || Remote(one.disk) {
			continue
		}
		sharing := x.sharing(one)
		if len(sharing) == 1 || Identity(one.disk, sharing) != nil {
			kept = append(kept, one)
		}
	}
	return kept
}

// KnownFrom counts the disks for which Change.Before finds one in an earlier listing.
func (x Index) KnownFrom(earlier Index) (count int) {
	for _, one := range x {
		change := Change{Earlier: earlier.sharing(one), Present: x.sharing(one)}
		unambiguous := len(change.Present) == 1 && len(change.Earlier) == 1
		keepsItsWWN := unambiguous && earlier.hasWWN(one.wwn)
		if keepsItsWWN || change.Before(one.disk) != nil {
			count++
		}
	}
	return count
}

func (x Index) hasWWN(wwn string) bool {
	return wwn != "" && slices.ContainsFunc(x, func(one indexed) bool { return one.wwn == wwn })
}
