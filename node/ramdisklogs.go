// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
)

// LogOccasion is a reason to keep the logs of a ramdisk.
type LogOccasion struct {
	Flow   string // inspect, clean, deploy, rescue or service
	Failed bool
	Key    string // equal for occasions that would fetch the same logs; it may hold a secret
}

// LogOccasion describes the logs of the agent that works for the node now; ok is false if none does.
func (n *Node) LogOccasion(failed bool) (o LogOccasion, ok bool) {
	if n.Discovered() {
		return LogOccasion{Flow: inspection.steps, Failed: failed, Key: "discovery"}, true
	}
	i, f := cmp.Or(n.Intent, n.Paused), n.ProvisionState.flow()
	if i == nil || !i.Agent || f.title == "" {
		return o, false
	}
	o = LogOccasion{Flow: f.steps, Failed: failed, Key: i.ID}
	switch {
	case f.inventory: // an inspection has one boot
	case failed:
		o.Key += fmt.Sprintf(" failed %d %d %d", len(i.Steps), i.Tries, i.Revived)
	default:
		o.Key += " " + str(n.DriverInternalInfo[agentToken])
	}
	return o, true
}

// LogSource returns the record of a commit that names the agent to ask for its logs. That is the old one, unless the commit records
// an agent's first heartbeat: that alone can start the step that ends the ramdisk, as in a rescue.
func LogSource(old, next *Node) *Node {
	if str(old.DriverInternalInfo[agentURL]) == "" && str(next.DriverInternalInfo[agentURL]) != "" {
		return next
	}
	return old
}

// LogsDue reports whether the agent of old should be asked for its logs before the effects of a commit run: its flow has failed or
// ended, or its ramdisk is about to end. old is the commit's LogSource. requested says that a provision request has caused the commit.
func LogsDue(old, next *Node, effects []Effect, requested bool) (LogOccasion, bool) {
	i, url := cmp.Or(old.Intent, old.Paused), str(old.DriverInternalInfo[agentURL])
	if url == "" || i == nil || old.Discovered() || i.beforeItsAgent() {
		return LogOccasion{}, false
	}
	ended := flowOf[next.ProvisionState] != flowOf[old.ProvisionState] || cmp.Or(next.Intent, next.Paused) == nil
	switch failed := fsm[next.ProvisionState].Failure || ended && requested; {
	case failed && requested && i.Waits == WaitTask && i.mayBeCut(): // a busy agent gives no logs, and the abort must stop its step at once
	case failed:
		return old.LogOccasion(true)
	case old.ProvisionState.flow().inventory, next.PowerState == PowerOff: // an inventory brings its logs along
	case ended, str(next.DriverInternalInfo[agentURL]) != url, slices.ContainsFunc(effects, endsRamdisk):
		return old.LogOccasion(false)
	}
	return LogOccasion{}, false
}

// beforeItsAgent reports whether the operation boots an agent and has not got to waiting for it. A recorded agent is an earlier or lost one.
func (i *Intent) beforeItsAgent() bool {
	p, _ := i.part()
	return len(i.Steps) > 0 && i.Steps[0].bootsAgent() && p.waits == "" && !p.checks
}

// endsRamdisk reports whether an agent cannot be asked after an effect. A wait for the agent's own shutdown comes too late for that.
func endsRamdisk(e Effect) bool {
	return e.Kind == DrivePower && e.Act != PowerOn && e.Grace == 0 ||
		e.Kind == RunStep && (e.Step.is("deploy", "tear_down_agent") || e.Step.is("rescue", "rescue"))
}
