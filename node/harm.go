// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Harm is what a request does to a machine in use.
type Harm uint8

// Kinds of harm, from the least to the worst.
const (
	Harmless  Harm = iota // the machine is not in use, or keeps running
	Stops                 // its system is switched off or rebooted
	TearsDown             // its instance is destroyed, or its node is deleted
)

// Deployed reports whether the node has an instance. One in state error has it too, because its teardown has not finished.
func (n *Node) Deployed() bool {
	switch n.ProvisionState {
	case Active, ErrorState, Rescuing, RescueWait, Rescue, RescueFailed, Unrescuing, UnrescueFailed, Servicing, ServiceWait, ServiceHold, ServiceFailed:
		return true
	default:
		return false
	}
}

// InUse reports whether the machine is deployed, or was enrolled as in use.
func (n *Node) InUse() bool { return n.Deployed() || n.EnrolledInUse() }

// HarmOf says what a request would do to the machine, if that is in use. A request that the node's state or protection rules out is
// harmless. Plans, jobs and the limit on teardowns all count machines by this rule.
func (n *Node) HarmOf(m Msg) Harm {
	harm := WorstHarm(m)
	if harm == Harmless || !n.InUse() {
		return Harmless
	}
	if harm == TearsDown && n.Protected {
		return Harmless
	}
	switch m := m.(type) {
	case SetProvision:
		if _, legal := Next(n.ProvisionState, m.fsmEvent()); !legal {
			return Harmless
		}
	case SetPower:
		if n.PowerState == PowerOff {
			return Harmless
		}
	case DeleteNode:
		if n.Deployed() && !n.Maintenance {
			return Harmless
		}
	}
	return harm
}

// WorstHarm says what a request can do to any machine in use.
func WorstHarm(m Msg) Harm {
	switch m := m.(type) {
	case DeleteNode:
		return TearsDown
	case SetPower:
		if m.Target != PowerOn {
			return Stops
		}
	case SetProvision:
		switch m.fsmEvent() {
		case "delete", "rebuild":
			return TearsDown
		case "rescue", "unrescue", "service":
			return Stops
		}
	}
	return Harmless
}
