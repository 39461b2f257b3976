// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterversion

import "time"

// Version says what all members of a cluster understand. It is also the version of the protocol between them.
type Version int

// The versions, with the releases that brought them.
const (
	V1 Version = 1 // 0.1.0
	V2 Version = 2 // 0.3.0
	V3 Version = 3 // 0.5.0
	V4 Version = 4 // 0.6.0

	// Newest is the version of a new cluster.
	Newest = V4
	// Common is a version that PreviousRelease knows. Rising to it closes no supported way back, so a cluster does that as soon
	// as a feature needs it.
	Common = V2
)

// PreviousRelease is the only earlier release that may run beside this one, and the one to go back to.
const PreviousRelease = "0.5.0"

// Grace is how long the way back stays open after every member has been upgraded.
const Grace = 24 * time.Hour

// Feature is something that works only if all members understand it.
type Feature struct {
	Name  string // it begins a sentence in the singular, in lower case
	Needs Version
}

// The features that need more than the first version.
var (
	LargeValues     = Feature{"the storage of large values", V2}
	TombstoneExpiry = Feature{"the expiry of deleted nodes' tombstones", V2}
	TypedInfo       = Feature{"the typed form of node records", V3}
	MixedDrivers    = Feature{"a choice of drivers for each conductor", V3}
	Blocks          = Feature{"the blocking of persons by command", V3}
	UpdateWhileOff  = Feature{"the update of firmware while a machine is off", V3}

	features = []Feature{LargeValues, TombstoneExpiry, TypedInfo, MixedDrivers, Blocks, UpdateWhileOff}
)

// Has reports whether a cluster of this version may use a feature.
func (v Version) Has(f Feature) bool { return v >= f.Needs }

// Lacks returns the names of the features that wait for a later version.
func (v Version) Lacks() (names []string) {
	for _, f := range features {
		if !v.Has(f) {
			names = append(names, f.Name)
		}
	}
	return names
}
