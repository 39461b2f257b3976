// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
)

// StepReattach is the service step in which a network driver unbinds the VIFs of a running instance, and binds them again.
const StepReattach = "reattach_networking"

// ServesTenant reports whether the machine is in its tenant's networks, and no flow will bind its VIFs before it is active again.
func (n *Node) ServesTenant() bool {
	switch n.ProvisionState {
	case Active, Rescue:
		return true
	case ServiceWait, ServiceHold, ServiceFailed:
		return !n.Paused.EndsInInstance() && n.DriverInternalInfo[LeftInRamdiskKey] != true
	default:
		return false
	}
}

// VerbSteps runs steps without moving the provision state. It has no wait state, so none of its steps may pause.
const VerbSteps = "run steps"

// Verbs of the operations that bring Neutron in line with a virtual interface (VIF). A VIF's record is written with the intent, and
// removed only with an outcome that confirms the unbinding. An operation that is cut short therefore never leaves a binding without a record.
const (
	VerbAttachVIF = "attach vif"
	VerbDetachVIF = "detach vif"
	VerbUpdateVIF = "update vif"
)

// The steps that the network driver runs for these verbs, and their arguments. All may be repeated.
const (
	StepAttachVIF = "attach_vif"
	StepDetachVIF = "detach_vif"
	StepUpdateVIF = "update_vif"

	VIFID       = "vif"
	VIFRepeated = "repeated"  // attach: true = the VIF was attached before, so a failure takes nothing back
	VIFAddress  = "address"   // update: the former MAC address, if it has changed
	VIFClientID = "client-id" // update: the former client-id, if it has changed
	VIFFailure  = "failure"   // the error of an attach or update that is now being undone
	VIFCause    = "cause"     // the Kind of that error
)

// BindsVIFs reports whether a network driver passes VIFs on to Neutron. Such a driver declares parts, so a conductor that could not finish
// its VIF operations has another PartsDigest.
func (k Skills) BindsVIFs() bool { return k.VIFs && len(k.Parts) > 0 }

// ChangeVIF begins one of these operations. The node's owner derives it from a request about a VIF, a port or a port group. The reply
// (nil) comes when the operation has ended.
type ChangeVIF struct {
	Verb string
	Args map[string]any
}

// VIFEdit is what an outcome does to the port or port group that holds a VIF.
type VIFEdit struct {
	VIF    string
	Former map[string]any // VIFAddress and VIFClientID to set back; nil = the VIF is taken off
}

// MsgName names the message.
func (ChangeVIF) MsgName() string { return "ChangeVIF" }

// ChangesVIF reports whether it is an operation of ChangeVIF. The operation may be nil.
func (i *Intent) ChangesVIF() bool {
	return i != nil && slices.Contains([]string{VerbAttachVIF, VerbDetachVIF, VerbUpdateVIF}, i.Verb)
}
