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
		return LogOccasion{Flow: InspectionFlow.Steps, Failed: failed, Key: "discovery"}, true
	}
	i, f := cmp.Or(n.Intent, n.Paused), n.ProvisionState.Flow()
	if i == nil || !i.Agent || f.Title == "" {
		return o, false
	}
	o = LogOccasion{Flow: f.Steps, Failed: failed, Key: i.ID}
	switch {
	case f.Inventory: // an inspection has one boot
	case failed:
		o.Key += fmt.Sprintf(" failed %d %d %d", len(i.Steps), i.Tries, i.Revived)
	default:
		o.Key += " " + Text(n.DriverInternalInfo[AgentTokenKey])
	}
	return o, true
}

// LogSource returns the record of a commit that names the agent to ask for its logs. That is the old one, unless the commit records
// an agent's first heartbeat: that alone can start the step that ends the ramdisk, as in a rescue.
func LogSource(old, next *Node) *Node {
	if Text(old.DriverInternalInfo[AgentURLKey]) == "" && Text(next.DriverInternalInfo[AgentURLKey]) != "" {
		return next
	}
	return old
}

// LogsDue reports whether the agent of old should be asked for its logs before the effects of a commit run: its flow has failed or
// ended, or its ramdisk is about to end. old is the commit's LogSource. requested says that a provision request has caused the commit.
func LogsDue(old, next *Node, effects []Effect, requested bool) (LogOccasion, bool) {
	i, url := cmp.Or(old.Intent, old.Paused), Text(old.DriverInternalInfo[AgentURLKey])
	if url == "" || i == nil || old.Discovered() || i.beforeItsAgent() {
		return LogOccasion{}, false
	}
	ended := FlowOfState[next.ProvisionState] != FlowOfState[old.ProvisionState] || cmp.Or(next.Intent, next.Paused) == nil
	switch failed := next.ProvisionState.Row().Failure || ended && requested; {
	case failed && requested && i.Waits == WaitTask && i.MayBeCut(): // a busy agent gives no logs, and the abort must stop its step at once
	case failed:
		return old.LogOccasion(true)
	case old.ProvisionState.Flow().Inventory, next.PowerState == PowerOff: // an inventory brings its logs along
	case ended, Text(next.DriverInternalInfo[AgentURLKey]) != url, slices.ContainsFunc(effects, endsRamdisk):
		return old.LogOccasion(false)
	}
	return LogOccasion{}, false
}

// beforeItsAgent reports whether the operation boots an agent and has not got to waiting for it. A recorded agent is an earlier or lost one.
func (i *Intent) beforeItsAgent() bool {
	p, _ := i.CurrentPart()
	return len(i.Steps) > 0 && i.Steps[0].BootsAgent() && p.Waits == "" && !p.Checks
}

// endsRamdisk reports whether an agent cannot be asked after an effect. A wait for the agent's own shutdown comes too late for that.
func endsRamdisk(e Effect) bool {
	return e.Kind == DrivePower && e.Act != PowerOn && e.Grace == 0 ||
		e.Kind == RunStep && (e.Step.Is("deploy", "tear_down_agent") || e.Step.Is("rescue", "rescue"))
}
