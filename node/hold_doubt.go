// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
)

// A data folder may be older than its machines although nobody has restored it (L6, ADR 53). This file says what that means for a
// record. rules/hold_withhold.go says what doubt holds, and identity_sight.go how a machine is compared with its record.

// Trust is what is known about the age of the log. Each revision is the first one after the latest event of its kind; 0 = there was none.
type Trust struct {
	Doubt bool // there is evidence that the log is older than the machines, and no operator has lifted the doubt

	Restarted Rev // a start that no running peer has confirmed
	Down      Rev // such a start after enough downtime for a deployment, or after an unknown downtime
	Doubted   Rev // evidence for doubt
}

// Caution says how much a machine must show before a flow that was found in the log goes on. The numbers are stored.
type Caution uint8

// The levels of caution, in rising order.
const (
	Trusted       Caution = iota // nothing is checked
	AfterRestart                 // the machine must not contradict its record
	AfterDowntime                // in addition, a running machine whose agent is silent is not booted again
	AfterDoubt                   // the machine must show that it is not in use
)

// Check is what a flow keeps while its record may be out of date.
type Check struct {
	Caution   Caution `json:",omitzero"`
	InRamdisk bool    `json:",omitzero"` // the flow has booted its ramdisk, and has not yet set the machine to boot from the disk
	NewAgent  bool    `json:",omitzero"` // an agent has started since: it shows that the machine runs the ramdisk, but not what is on the disk

	Held     bool `json:",omitzero"` // last_error says that doubt holds the flow
	Withheld bool `json:",omitzero"` // doubt has put the flow on hold, and lifting it continues the flow
}

// Awaits reports whether an idle or paused node has yet to record that doubt was raised or lifted. Activated does that.
func (t Trust) Awaits(n *Node) bool {
	lifted := n.Check.Held && !t.Doubt
	return n.Intent == nil && n.Quarantined == "" && (n.Rev < t.Doubted || lifted)
}

// FlowUnderWay returns the operation that changes the provision state, whether it runs or is paused; nil = there is none.
func (n *Node) FlowUnderWay() *Intent {
	if i := cmp.Or(n.Paused, n.Intent); i != nil && i.MovesState() {
		return i
	}
	return nil
}

// InFlow reports whether the node has such an operation.
func (n *Node) InFlow() bool { return n.FlowUnderWay() != nil }

// SideOperation names the operation under way if it does not change the provision state; "" = there is none.
func (n *Node) SideOperation() string {
	switch i := n.Intent; {
	case i == nil:
		return string(n.TargetPowerState)
	case i.MovesState() && n.ProvisionState.Row().Stuck:
		return ""
	default:
		return cmp.Or(string(i.Target), i.Verb)
	}
}

// UnreadAndAvailable reports whether nobody knows yet if an available node's machine is really free. Making the node manageable
// does not answer that.
func (n *Node) UnreadAndAvailable(noMachine bool) bool {
	offered := n.ProvisionState == Available || n.WasAvailable
	return n.Unread && offered && !noMachine
}
