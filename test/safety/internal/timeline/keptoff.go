// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package timeline

// This file has the events of H8. Stops and restores are requests, with the intents KeepsOff and Restores.

// StopReasons are those that users give.
var StopReasons = []string{"cooling failure", "electrician", "flood"}

// StartSent says that a command to start or restart the machine has reached its BMC.
type StartSent struct{}

// Source implements Event.
func (StartSent) Source() string { return "BMC" }
func (StartSent) String() string { return "is told to start the machine" }

// Bond is something beside its own requests that has a say in a machine's power.
type Bond string

// The bonds.
const (
	Related Bond = "has a parent, a child or a second node"
	StaysOn Bond = "has disable_power_off"
)

// Source implements Event.
func (Bond) Source() string   { return "machine" }
func (b Bond) String() string { return string(b) }

// Settled is a user's look at a node, after its last stop or restore has had enough time without faults.
type Settled struct{ Record }

// Source implements Event.
func (Settled) Source() string   { return "user" }
func (s Settled) String() string { return "has waited, and finds: " + Seen(s).String() }
