// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package timeline

import (
	"fmt"
	"math"
	"strings"
)

// Never is later than the end of any run.
const Never Time = math.MaxInt64

// Intent is a set of things that a user means by a request.
type Intent uint

// The intents that the laws care about.
const (
	GivesUpData       Intent = 1 << iota // undeploy or rebuild
	Undeploys                            // the tenant leaves, and its VIFs go with it
	Interrupts                           // the running system may be switched off or restarted
	TakesForFree                         // provide, clean, inspect or deploy: the user believes that nobody uses the machine
	Flashes                              // a firmware update
	EnrollsInUse                         // the node gets the mark "in use"
	LiftsMark                            // retired is unset
	EndsMaintenance                      // the operator vouches for the machine
	Unholds                              // a held flow goes on
	Deletes                              // the node is deleted in maintenance, which may leave ports in Neutron
	Adopts                               // the node becomes active with whatever its machine has
	Attaches                             // a VIF in Request.Network
	Detaches                             // likewise
	KeepsData                            // a rebuild: it gives up only the disk with the system
	Installs                             // an installer is offered
	Starts                               // a power-on or a reboot
	SwitchesOff                          // a power-off that is no stop
	KeepsOff                             // an emergency stop for Request.Reason
	Restores                             // ends the stops with Request.Reason; "" = with any, if all have the same
	Readdresses                          // the node gets another BMC, and forgets what it knew of the last one
	BeginsMaintenance                    // for a user's own reason
)

// IntentOfPower returns what a user means by a target of Ironic's power request.
func IntentOfPower(target string) Intent {
	switch target {
	case "power on":
		return Starts
	case "power off", "soft power off":
		return Interrupts | SwitchesOff
	default:
		return Interrupts | Starts
	}
}

// SparedBy is the key of Request.Sets that says by which hint the spared disk is named. No Record has it.
const SparedBy = "hint for the spared disk"

// Outcome is what a user knows about a request.
type Outcome int

// The outcomes.
const (
	Unknown Outcome = iota // it may take effect
	Accepted
	Refused
)

// Request is one request of a user. That of a job stands in the timeline of each of its targets.
type Request struct {
	Text    string
	Intent  Intent
	Network string
	Sets    map[string]string // the values that it gives to Record.Fields
	Counted bool              // a job that may harm only what was deployed when it was created

	// These belong to a stop or a restore.
	Reason string
	By     string // the person; "" = nobody has signed in
	Node   string // which of the machine's nodes it goes to; "" = there is only one
	Shown  Record // what its sender has read after Sent; zero = nothing

	Outcome        Outcome
	Answer         string
	Barred         bool // an emergency stop is the only cause of its refusal
	Sent, Answered Time
	Until          Time         // the latest time at which it can begin to take effect
	Pending        map[int]Time // by machine: when a job was last seen to have yet to start it; the map is replaced, never changed
}

// Source implements Event.
func (Request) Source() string { return "request" }

func (r Request) String() string {
	outcome := map[Outcome]string{Unknown: "outcome unknown", Accepted: "accepted", Refused: "refused"}[r.Outcome]
	if r.Answered != Never {
		outcome += fmt.Sprintf(" at %.2f", r.Answered.Seconds())
	}
	return strings.TrimSpace(fmt.Sprintf("%s -> %s %s", r.Text, outcome, r.Answer))
}

// Record is a node as the API shows it.
type Record struct {
	State              string // "" = there is no such node
	Power, TargetPower string
	Locked             bool
	Conductor          string
	Maintenance        bool
	Reason, LastError  string
	Fields             map[string]string // what only the machine's own user writes
}

// OnHold reports whether the node's flow waits for a person.
func (r Record) OnHold() bool { return strings.HasSuffix(r.State, " hold") }

// InFlow reports whether a flow is under way, and not on hold.
func (r Record) InFlow() bool {
	return strings.HasSuffix(r.State, "ing") || strings.Contains(r.State, "wait")
}

// Busy reports whether an operation or a flow is under way.
func (r Record) Busy() bool { return r.InFlow() || r.Locked || r.TargetPower != "" }

// Seen is a user's look at a node that has shown a change. The laws take it for what users were promised, not for the truth.
type Seen struct{ Record }

// Source implements Event.
func (Seen) Source() string { return "API" }

func (s Seen) String() string {
	if s.State == "" {
		return "there is no such node"
	}
	text := strings.TrimSuffix(s.State+", "+s.Power, ", ")
	if s.TargetPower != "" {
		text += " -> " + s.TargetPower
	}
	if s.Maintenance {
		text += fmt.Sprintf(", maintenance %.100q", s.Reason)
	}
	if s.LastError != "" {
		text += fmt.Sprintf(", last error %.200q", s.LastError)
	}
	return text
}
