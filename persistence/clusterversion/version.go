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
	V5 Version = 5 // 0.7.0
	V6 Version = 6 // 0.8.0
	V7 Version = 7 // 0.9.0
	V8 Version = 8 // 0.10.0
	V9 Version = 9 // 0.11.0

	// Newest is the version of a new cluster.
	Newest = V9
	// Floor is the newest version that PreviousRelease knows, and the lowest at which this release serves. Rising to it closes no
	// supported way back, so a conductor does that when it starts.
	Floor = V8
)

// PreviousRelease is the only earlier release that may run beside this one, and the one to go back to.
const PreviousRelease = "0.10.0"

// Grace is how long the way back stays open after every member has been upgraded.
const Grace = 24 * time.Hour

// Feature is something that works only if all members understand it.
type Feature struct {
	Name  string // it begins a sentence in the singular, in lower case
	Needs Version
}

// StopReasons stores the time and the project of each reason that holds a node. A member of 0.10.0 would drop them. A restore keeps them.
var StopReasons = Feature{Name: "storing the time and the project of each reason for a stop or a maintenance", Needs: V9}

// ButtonPresses stores an acknowledged soft power-off apart from other late commands. A member of 0.10.0 would drop it, and not wait for
// it. A restore keeps it until its time.
var ButtonPresses = Feature{Name: "starting a machine at once that was cut after it had ignored its button", Needs: V9}

// features are those that need more than the Floor.
var features = []Feature{StopReasons, ButtonPresses}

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
