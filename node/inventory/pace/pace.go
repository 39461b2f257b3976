// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package pace

import (
	"cmp"
	"strings"

	"ferrite/node"
)

// Windows, in nodes.
const (
	Usual   = 64
	Booting = 256  // the machines share the boot server
	Reading = 1000 // each request goes to another BMC, and switches nothing
	Most    = 10_000

	startsPerSubnet = 8  // neighbours that start together share a breaker
	readsPerSubnet  = 16 // long readings share the subnet's rate, and must end within the time of a request
)

// Release says when a node gives its place to the next one.
type Release uint8

// The moments of a release.
const (
	AtEnd Release = iota
	AtErasure
	AtAcceptance
)

// Pace is how a request goes through many nodes.
type Pace struct {
	Window  int
	Release Release

	// Adapts says that Window is only the beginning: a job goes on with a [Window].
	Adapts bool

	// Wide says that more BMCs than usual can be at work at once. A queue then needs to know each node's Machine.
	Wide bool

	// With PerSubnet, subnets take turns, and each may have so many under way beyond Window. Arrange widens the window up to Widest.
	PerSubnet, Widest int
}

// LongReadings is the default pace of reading sensors, event logs or firmware versions.
func LongReadings() Pace {
	return Pace{Window: readsPerSubnet, Wide: true, PerSubnet: readsPerSubnet, Widest: Reading}
}

// For returns the default pace of a request whose end is awaited. Verb and target are those of a job.
func For(verb, target string) Pace {
	switch verb {
	case "power":
		return forPower(node.PowerState(target))
	case "provision":
		return forProvision(target)
	default:
		return Pace{Window: Usual}
	}
}

func forPower(target node.PowerState) Pace {
	switch target {
	case node.PowerOn, node.PowerRestore:
		return Pace{Window: Usual, Wide: true, PerSubnet: startsPerSubnet, Widest: Most}
	case node.PowerOff, node.SoftPowerOff: // a cooling failure leaves no time
		return Pace{Window: Usual, Release: AtAcceptance, Wide: true}
	default:
		return Pace{Window: Usual}
	}
}

func forProvision(verb string) Pace {
	switch node.VerbEvent(verb) {
	case "manage":
		return Pace{Window: Reading, Wide: true}
	case "provide", "clean", "inspect", "deploy":
		return Pace{Window: Booting, Release: AtErasure, Adapts: true}
	default: // it may hit machines in use, so a mistake must have time to show
		return Pace{Window: Usual, Release: AtErasure}
	}
}

// Chosen returns the pace of a user who has set one, or who does not wait. fanout and waveSize are 0 if they were not given, and
// usual is the window without them.
func Chosen(fanout, waveSize, usual int) Pace {
	return Pace{Window: cmp.Or(fanout, min(max(usual, waveSize), Most))}
}

// NeedsPerson reports whether a node's operation has no deadline, because it is on hold or stands still for a maintenance.
func NeedsPerson(state node.State, maintenance bool) bool {
	standsStill := state.Row().Wait && maintenance && state != node.InspectWait
	return state.Row().Hold || standsStill
}

// erases reports whether a machine is erasing its disks, which may take hours and uses nothing that machines share.
func erases(state node.State, cleanStep map[string]any) bool {
	cleans := state == node.Cleaning || state == node.CleanWait
	return cleans && strings.HasPrefix(node.Text(cleanStep["step"]), "erase_devices")
}
