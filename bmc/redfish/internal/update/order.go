// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import "slices"

// Entry is one update of a request.
type Entry struct {
	Component string
	Wanted    string   // "" = no version is named
	Accepted  []string // versions that are left as they are
	Pauses    bool     // the request names a time to wait after it
	WhileOff  bool     // it is sent while the machine is off
	Request   string   // equal for entries that would send the BMC the same request
}

// Planned is an entry that must be sent.
type Planned struct {
	Index int  // in the request
	More  bool // the next one may share its reboot
}

// maxShared bounds the updates that share a reboot, and with them the node's record.
const maxShared = 16

// Order leaves out the entries whose component runs a wanted version, and finds those that may share a reboot. The request's order
// stays. A BMC's restart may drop what is staged, and the second image for a component may need the first to run.
//
// An entry with a version is not sent either if an earlier one sends the same request, as for a bundle. carried has the versions that
// such components must show in the end. The BMC is never among them, because it needs another reset.
func Order(entries []Entry, version func(component string) string) (planned []Planned, carried map[string]string) {
	var sent, sharing, requests []string
	carried = map[string]string{}
	for i, e := range entries {
		running, again := version(e.Component), slices.Contains(sent, e.Component)
		if satisfied := Runs(running, e.Wanted) || slices.Contains(e.Accepted, running); satisfied && !again {
			continue
		}
		mayBeCarried := e.Wanted != "" && e.Component != "bmc" && !again
		if mayBeCarried && slices.Contains(requests, e.Request) {
			carried[e.Component] = e.Wanted
			continue
		}
		delete(carried, e.Component)
		alone := e.Component == "bmc" || e.Pauses || e.WhileOff
		if alone || slices.Contains(sharing, e.Component) || len(sharing) == maxShared {
			sharing = nil
		}
		if sharing != nil {
			planned[len(planned)-1].More = true
		}
		if !alone {
			sharing = append(sharing, e.Component)
		}
		if e.Component != "bmc" {
			requests = append(requests, e.Request)
		}
		sent, planned = append(sent, e.Component), append(planned, Planned{Index: i})
	}
	return planned, carried
}
