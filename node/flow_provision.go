// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
)

// Verbs of provision intents.
const (
	VerbVerify      = "verify"
	VerbVerifySteps = "finish verifying"
	VerbDeploy      = "deploy"
	VerbRebuild     = "rebuild"
	VerbTearDown    = "tear down"
	VerbClean       = "clean"
	VerbAdopt       = "adopt"
	VerbInspect     = "inspect"
	VerbRescue      = "rescue"
	VerbUnrescue    = "unrescue"
	VerbService     = "service"
)

// InternalEvent reports events that share a verb's name but belong to a flow under way.
func InternalEvent(s State, event string) bool {
	return s == Cleaning && event == "manage" || s == Deleting && event == "clean"
}

// Manages reports whether the verb is "manage", which starts no flow.
func (m SetProvision) Manages() bool { return m.Event() == "manage" }

// Event is the FSM event of the verb.
func (m SetProvision) Event() string { return VerbTable[m.Verb].Event }

// Deploys reports whether the request installs an instance.
func (m SetProvision) Deploys() bool { return m.Event() == "deploy" || m.Event() == "rebuild" }

// Ends reports whether the request removes an instance, or ends or continues a flow that waits.
func (m SetProvision) Ends() bool {
	return slices.Contains([]string{"delete", "abort", "unhold"}, m.Event())
}

// ArgumentsOf returns the kind of flow whose arguments a request with this verb takes; "" = it takes none.
func ArgumentsOf(verb string) FlowKind { return flowsWithArguments[VerbTable[verb].Event] }

var flowsWithArguments = map[string]FlowKind{"deploy": FlowDeploy, "rebuild": FlowDeploy, "clean": FlowClean, "service": FlowService, "rescue": FlowRescue}

// Provision targets that the conductor's own requests use.
const (
	TargetActive = "active"
	TargetManage = "manage"
)

// StateRefuses says why the node's state rules out a request; "" = it does not. The state of a locked node rules nothing out, because
// clients and jobs repeat the request until the lock has ended.
func (n *Node) StateRefuses(m SetProvision) string {
	if n.Allows(m) || n.Intent != nil {
		return ""
	}
	return fmt.Sprintf("The action %q cannot be performed in state %q.", m.Verb, n.ProvisionState) + n.WayOn()
}

// WayOn is what follows a refusal for the node's state, if the way out of that state is not plain; otherwise "".
func (n *Node) WayOn() string {
	if n.ProvisionState != ServiceFailed {
		return ""
	}
	return ` The action "abort" makes the node active again.`
}

// StateRefusesPower reports whether the node's state rules out every power request.
func (n *Node) StateRefusesPower() bool {
	return n.ProvisionState == Cleaning || n.ProvisionState == CleanWait
}

// AbortSwitchesOff reports whether "abort" is the way to a power target that the node's state rules out.
// Nobody is advised to break off a flow that writes firmware.
func (n *Node) AbortSwitchesOff(target PowerState) bool {
	return n.StateRefusesPower() && target.Final() == PowerOff && n.BMCBusy() == ""
}

// WayToPower is what follows the refusal of a power request for the node's state; "" = it can only wait.
func (n *Node) WayToPower(target PowerState) string {
	if !n.AbortSwitchesOff(target) {
		return ""
	}
	return ` The action "abort" ends a cleaning in state "clean wait", and switches the machine off. So does "ferrite node power off NODE --keep-off REASON".`
}

// Allows reports whether the node's state allows a request.
func (n *Node) Allows(m SetProvision) bool {
	_, legal := Next(n.ProvisionState, m.Event())
	forUsers := legal && !InternalEvent(n.ProvisionState, m.Event())
	return forUsers || n.TakesOut(m)
}

// RescuePassword is the argument of step rescue.rescue. It is sealed in the log and leaves the record with the step (L3).
const RescuePassword = "rescue_password"

// RequestDigestsKey is the key of driver_internal_info with the digests of what the instance's deployment has asked
// for. They would confirm a guessed password, so the name has them sealed and masked (L3).
const RequestDigestsKey = "secret_request_digests"

// Rescues reports whether the ramdisk that the machine boots now is the rescue system.
func (n *Node) Rescues() bool { return n.ProvisionState.Flow().rescue }

// Changed returns the node that the verb is for: n with the fields of the request's Changes.
func (m SetProvision) Changed(n *Node) *Node {
	if m.Changes == nil {
		return n
	}

	n = n.Clone()
	for _, field := range m.Changes.Changed {
		Patchable.Copy(n, m.Changes.Want, field)
	}
	return n
}
