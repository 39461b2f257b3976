// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"regexp"
	"strings"
)

// Fix is the advice to give a node another address for its BMC.
type Fix struct{ Node, Address string }

var setAddress = regexp.MustCompile(`ferrite node set (\S+) bmc=([a-z0-9.:/]*[0-9])`)

// Addresses returns those that a message asks to set, in its order.
func Addresses(message string) (fixes []Fix) {
	for _, found := range setAddress.FindAllStringSubmatch(message, -1) {
		fixes = append(fixes, Fix{Node: found[1], Address: found[2]})
	}
	return fixes
}

// Accepts reports whether a message offers to accept a machine.
func Accepts(message string) bool { return strings.Contains(message, "ferrite node accept ") }

// EndsMaintenance reports whether a message asks to end the maintenance of another node.
func EndsMaintenance(message string) bool {
	return strings.Contains(message, "end the other node's maintenance")
}

// AcceptsHolderFirst reports whether a refused acceptance asks for that of the other node's present machine.
func AcceptsHolderFirst(text string) bool {
	return strings.Contains(text, "first accept the machine that the other node has now")
}

// NamesFurtherObstacles reports whether a refusal has more causes than the one that its code names.
func NamesFurtherObstacles(text string) bool { return strings.Contains(text, "Further obstacle") }
