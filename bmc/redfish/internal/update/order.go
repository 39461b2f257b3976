// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import "slices"

// Entry is one update of a request.
type Entry struct {
	Component string
	Wanted    string // "" = no version is named
	Pauses    bool   // the request names a time to wait after it
}

// Planned is an entry that must be sent.
type Planned struct {
	Index int  // in the request
	More  bool // the next one may share its reboot
}

// maxShared bounds the updates that share a reboot, and with them the node's record.
const maxShared = 16

// Order leaves out the entries whose component runs the wanted version, and finds those that may share a reboot. The request's order
// stays. A BMC's restart may drop what is staged, and the second image for a component may need the first to run.
func Order(entries []Entry, version func(component string) string) (planned []Planned) {
	var sent, sharing []string
	for i, e := range entries {
		if !slices.Contains(sent, e.Component) && Runs(version(e.Component), e.Wanted) {
			continue
		}
		alone := e.Component == "bmc" || e.Pauses
		if alone || slices.Contains(sharing, e.Component) || len(sharing) == maxShared {
			sharing = nil
		}
		if sharing != nil {
			planned[len(planned)-1].More = true
		}
		if !alone {
			sharing = append(sharing, e.Component)
		}
		sent, planned = append(sent, e.Component), append(planned, Planned{Index: i})
	}
	return planned
}
