// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// An operator keeps a machine off with one commit, whatever its node is doing. From then on the gate stops every start, and the
// node's owner switches the machine off as soon as the gate allows that (P15).

// PowerRestore is the target of the power request that ends this. No machine has it as its state.
const PowerRestore PowerState = "restore"

// MaxKeepOffReason bounds the reason, in characters.
const MaxKeepOffReason = 200

// OffStage says how far a machine that is kept off has come.
type OffStage string

// The stages.
const (
	OffDue    OffStage = "due"    // a power-off is under way, or follows the present phase
	OffWaits  OffStage = "waits"  // a protection stops the power-off
	OffFailed OffStage = "failed" // the last power-off has failed, and is repeated
	OffDone   OffStage = "done"   // the machine was seen off
)

// KeptOff says how far the stops of a node have come. Their reasons are among its holds, and WantedPower says whether the machine ran.
type KeptOff struct {
	Request  string `json:",omitzero"` // id of the last request, until a power-off has carried it: only that try is its user's (S28)
	Stage    OffStage
	WaitsFor string `json:",omitzero"` // OffWaits: why, in sentences

	Grace        time.Duration `json:",omitzero"` // for the system to shut down; 0 = it gets none, or has had it
	BreaksUpdate bool          `json:",omitzero"` // see SetPower; it ends when the machine is off

	RanIsFinal  bool `json:",omitzero"` // otherwise the BMC's first answer corrects WantedPower
	Interrupted bool `json:",omitzero"` // a flow has failed since the request
	Outdated    bool `json:",omitzero"` // L6: a later copy of the data may have restored the machine, so it is not cut

	// The stored form below cluster version 9; see StopsToSlot. They are empty in a record that has been read.
	SlotReason string    `json:"Reason,omitzero"`
	SlotBy     string    `json:"By,omitzero"`
	SlotAsked  time.Time `json:"Asked,omitzero"`
	SlotRan    bool      `json:"Ran,omitzero"`
}

// Pending reports whether the node's owner has yet to switch the machine off. k may be nil.
func (k *KeptOff) Pending() bool { return k != nil && k.Stage != OffDone && !k.Outdated }

type (
	// KeepOff is a power-off that lasts until RestorePower. The reply (nil) comes once the protection is committed.
	KeepOff struct {
		Reason       string
		Soft         bool
		ForceAfter   time.Duration // with Soft; 0 = soft_power_off_timeout
		BreaksUpdate bool          // see SetPower
	}
	// RestorePower ends a stop. With the last one, it starts the machine if that was meant to run. The reply (nil) comes once that is committed.
	RestorePower struct {
		Reason string    `json:",omitzero"` // of the stops that end; "" = the node's only one
		Asked  time.Time `json:",omitzero"` // when its job was created, which must not end a later stop; zero = now
	}
	// RepeatOff is an owner's message to itself while KeptOff is pending.
	RepeatOff struct{}
)

// MsgName names the message.
func (KeepOff) MsgName() string      { return "KeepOff" }
func (RestorePower) MsgName() string { return "RestorePower" }
func (RepeatOff) MsgName() string    { return "RepeatOff" }

// Handling says how it is treated.
func (m KeepOff) Handling() Handling {
	return Handling{Free: true, Told: []any{"action", "keep off", "soft", m.Soft}}
}
func (RestorePower) Handling() Handling { return told("power", "target", string(PowerRestore)) }

// InterruptedByStop reports whether a stop has failed the node's flow, and nobody has repeated that or switched the machine since.
func (n *Node) InterruptedByStop() bool {
	failed := n.ProvisionState.Row().Failure || n.ProvisionState == ErrorState
	_, noted := n.ErrorAfter(NoteLeftOff)
	return failed && (noted || n.KeptOff != nil && n.KeptOff.Interrupted)
}

// ReturnsAfterStop reports whether a machine is kept off, and meant to run afterwards. n may be nil.
func (n *Node) ReturnsAfterStop() bool {
	return n != nil && n.KeptOff != nil && n.WantedPower == PowerOn
}

// AwaitsReading reports whether the present phase of a flow only reads its BMC, so that a stop loses nothing by ending it. i may be nil.
func (i *Intent) AwaitsReading() bool {
	return i != nil && (i.Verb == VerbVerify || i.Verb == VerbInspect && !i.Agent)
}
