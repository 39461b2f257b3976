// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import "ferrite/node"

// Verdict is what follows from a reading.
type Verdict struct {
	Action    Action
	Reason    Reason
	Suspicion Suspicion
	Asked     node.PowerState // the target of a command whose unknown outcome this reading shows; "" = there is none
}

// Action is what the power sync does.
type Action uint8

// The actions.
const (
	Ignore  Action = iota // nothing is stored, and the next reading decides
	Note                  // the record keeps what was learned about the BMC, and the next reading decides
	Confirm               // the machine is as recorded
	Follow                // the record has taken the machine's state
	Force                 // the machine is to be switched back to the recorded state
	Count                 // a retry is used up
	GiveUp                // no retry is left, and the node enters maintenance
)

// Reason says why a reading is believed, or what a correction reverses.
type Reason uint8

// The reasons. All but NotForced are explained in exceptions.go, parents.go and selfoff.go.
const (
	noReason Reason = iota
	NotForced
	OldRecord
	NothingRecorded
	LateCommand
	BackAfterOutage
	OffAsAsked
	AgentGone
	FlowFailed
	RunByItsUsers
	NewAddress
	StartedByOthers
	SharedBMC
	InAgentNetwork
	HarmsRelative
	StartedInMaintenance
	ParentOff
	ParentStarted
	WentOffByItself
	KeepsGoingOff
	ReturnedByItself
)

// Suspicion is a sign that a machine is in use, although its record may not say so.
type Suspicion uint8

// The signs.
const (
	NoSuspicion        Suspicion = iota
	RunsAgainstRecord            // it runs, and Ferrite has left it off
	RunsWhileAvailable           // it runs, and may have been deployed since its record was written
)
