// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"fmt"

	"ferrite/node"
	"ferrite/node/internal/stake"
)

// This file applies the verdict on an agent's machine, and puts it into words (D1).

type (
	// Sighting is what an agent shows of its machine, with the records that it is held against.
	Sighting = stake.Sighting
	// AgentReport is a part of a Sighting.
	AgentReport = stake.AgentReport
)

// Agent is an agent that asks for the work of a node.
type Agent struct {
	Sighting
	Mark          string        // stands for its machine in an acceptance
	Facts         func() string // a sentence, without its full stop, on what it and the last agent have reported
	AcceptUnknown bool          // the setting
}

// Admit returns what the record learns from the agent, or a *node.StrayError if that runs on another machine.
func (a *Agent) Admit() (*node.AgentSeen, error) {
	verdict := stake.Machine(a.Sighting)
	is, was := a.Agent.AgentIdentity, a.Agent.Was
	seen := &node.AgentSeen{AgentIdentity: is}

	if verdict.Row == stake.Taken || verdict.Row == stake.Unknown {
		if a.endangers(verdict.Holder) || !a.isAccepted(verdict) {
			return nil, a.refusal(verdict.Holder)
		}
		seen.Accepted = a.Mark
		if was.Accepted != a.Mark {
			seen.Note = "The agent's machine was accepted as the node's own. " + a.Facts() + "."
		}
		return seen, nil
	}

	if verdict.Row == stake.Repair {
		seen.Note = "The machine is taken to have a new board. " + a.Facts() + "."
	} else if a.Node.Machine.Copy().Standing == "" { // a value that is missing this time has not changed
		seen.Serial = cmp.Or(is.Serial, was.Serial)
		seen.BMC = cmp.Or(is.BMC, was.BMC)
		seen.BMCv6 = cmp.Or(is.BMCv6, was.BMCv6)
	}
	return seen, nil
}

// endangers reports whether the agent may see the disks of a node in use, so that no acceptance counts. holder may be nil.
func (a *Agent) endangers(holder *node.Node) bool {
	return holder != nil && (holder.InUse() || holder.Suspect) && !a.Agent.HasOwnDisks()
}

func (a *Agent) isAccepted(verdict stake.Verdict) bool {
	known := a.Node.Machine.Copy()
	switch {
	case a.Node.DriverInfo[node.AcceptAgentKey] == a.Mark, a.Agent.Was.Accepted == a.Mark:
		return true
	case known.Stray != nil && known.Stray.Accepted && known.Stray.Mark == a.Mark:
		return true
	}

	// The setting is about the machine at the BMC's address. It must not cover one into which a card has moved.
	mayBeAtBMC := known.Serial == "" && !a.Agent.HasOtherDisks(a.Agent.WasDisks)
	return a.AcceptUnknown && verdict.Row == stake.Unknown && mayBeAtBMC
}

func (a *Agent) refusal(holder *node.Node) error {
	stray := node.StrayAgent{Serial: a.Agent.Serial, Mark: a.Mark, InUse: a.endangers(holder)}
	machine := "another machine"
	if holder != nil {
		stray.Holder = holder.UUID
		machine = "the machine of another node"
		if Shows(a.Node, holder) {
			machine = "the machine of " + a.Node.Mention(holder)
		}
	}

	name := "SERIAL" // a person reads it from the label of the right machine
	if stray.Serial == "" {
		name = a.Mark
	}
	state := "which stays"
	advice := fmt.Sprintf(`If it is the right machine, run "ferrite node accept %s --machine %s". Then repeat the request.`, a.Node.UUID, name)
	if stray.InUse {
		state = "which is in use, and stays"
		advice = "You cannot accept that machine."
	}

	const format = "the agent seems to run on %s, %s in the ramdisk until it is restarted. Correct this node's ports or its BMC's address. %s %s"
	return &node.StrayError{Agent: stray, Text: fmt.Sprintf(format, machine, state, advice, a.Facts())}
}
