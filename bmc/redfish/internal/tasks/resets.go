// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package tasks

import (
	"regexp"
	"slices"
)

// Reset is a reset that a BMC asks for.
type Reset struct {
	Machine bool   // the message itself says that it is one of the machine
	URI     string // of the action; "" = the message names none
	Type    string // its ResetType; "" = the message names none
}

// resetMessages ask for a reset. The first is the Base registry's, with the action's URI and the ResetType as arguments. The others are
// vendors', and mean the machine.
var resetMessages = []string{"ResetRequired", "SystemResetRequired", "RebootRequired"}

// quotedReset finds those arguments in the text, for BMCs that send them only there.
var quotedReset = regexp.MustCompile(`'(/redfish/[^']*)'(?:[^']*'(\w+)')?`)

// Resets returns the resets that the messages ask for.
func (s Observation) Resets() (all []Reset) {
	for _, message := range s.messages {
		if !is(message, resetMessages...) {
			continue
		}
		args := message.Texts("MessageArgs")
		if quoted := quotedReset.FindStringSubmatch(message.Text("Message")); len(args) == 0 && quoted != nil {
			args = quoted[1:]
		}
		args = slices.Concat(args, []string{"", ""})
		all = append(all, Reset{Machine: !is(message, resetMessages[0]), URI: args[0], Type: args[1]})
	}
	return all
}

// AwaitsReset reports whether the image is written or activated only at a reset, named or not.
func (s Observation) AwaitsReset() bool {
	return s.says(awaitMessages...) || s.says(resetMessages...) || s.saysLast(pauseMessage)
}

// NeedsPerson reports whether the work has stopped for something other than a reset.
func (s Observation) NeedsPerson() bool { return s.State == intervention && s.Progress == Running }

// Delivered reports whether the BMC has proved that it needs nothing but a reset for this image, and has room for another one.
// A task that is only about to start may not have fetched its image, and one that has yet to install it may occupy the only buffer.
func (s Observation) Delivered() bool {
	if s.says("AwaitToUpdate") {
		return false
	}
	return s.Progress == Finished || s.Progress == Waiting && (s.scheduled || s.says(resetMessages...))
}
