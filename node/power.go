// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"
)

// Verbs of power and management intents.
const (
	VerbPower   = "set power"       // Target says what was asked
	VerbBoot    = "set boot device" // Device, Persist
	VerbConsole = "console"
	VerbNMI     = "inject nmi"
)

// Overdue is a target that a power command had not reached when its operation ended. The machine may still reach it: its BMC was
// unreachable and the result is unknown, or its operating system takes longer to shut down than the timeout.
type Overdue struct {
	State PowerState // on or off
	Till  time.Time  // when the expectation expires
}

// Copies says until when a power command may still land, although Ferrite no longer waits for it: it was sent twice, or its result was
// not seen (S27). A zero time stands for none.
type Copies struct {
	OnTill  time.Time `json:",omitzero"`
	OffTill time.Time `json:",omitzero"`

	// PressTill is for a soft power-off that the BMC has acknowledged. It ends when the machine is seen off. From cluster version 9 on.
	PressTill time.Time `json:",omitzero"`
}

// The phases of a power action that start its machine.
const (
	PhaseOn    = "on"
	PhaseReset = "reset"
)

// SyncSkipped reports why the power sync skips a node, "" = it does not (spec power.md section 4 row 4).
func SyncSkipped(n *Node) string {
	watched := n.KeptOff != nil && n.Fault != FaultPower // P15
	row := n.ProvisionState.Row()
	unsynced := row.NoSync && (row.Wait || !watched)
	switch {
	case n.Maintenance && !n.AwaitsFreeing() && !watched:
		return "maintenance"
	case unsynced, n.guardsSync(), n.Check.Withheld:
		return "provision state"
	case n.TargetPowerState != "":
		return "power action"
	case n.Intent != nil:
		return "reserved"
	case n.Quarantined != "":
		return "quarantined"
	default:
		return ""
	}
}

// Recovering reports whether a node waits for its BMC to answer again (spec power.md section 7).
func Recovering(n *Node) bool {
	return n.Maintenance && n.Fault == FaultPower && n.ProvisionState != Enroll && n.TargetPowerState == "" && n.Intent == nil
}

// StayedOff reports whether a machine ran before a power failure (P11) or an emergency stop (P15), and is still off although that is over.
// One that keeps switching itself off is not among them, because they are all started at once (P14).
func (n *Node) StayedOff() bool {
	isOver := n.KeptOff == nil && n.Fault != FaultPower
	restoring := n.Intent != nil && n.Intent.Restores
	waits := n.WantedPower == PowerOn && n.PowerState == PowerOff
	return waits && isOver && !restoring && !n.SelfOffs().LeftOff()
}

// MeantOff reports whether a machine is recorded as off, is being switched off, or has had a power-off whose outcome is unknown.
func (n *Node) MeantOff() bool {
	if n.TargetPowerState != "" {
		return n.TargetPowerState == PowerOff
	}

	mayHaveObeyed := n.PowerState == PowerUnknown && n.Overdue != nil && n.Overdue.State == PowerOff
	return n.PowerState == PowerOff || mayHaveObeyed
}

// SyncClearsError reports whether a good reading clears the node's last_error. Unlike in Ironic, a failed or held node keeps it: that the
// BMC answers says nothing about why provisioning stopped, and the operator has yet to read the reason. So does a node whose console is down.
func (p *Policy) SyncClearsError(n *Node) bool {
	state := n.ProvisionState.Row()
	stillHolds := n.ConsoleError != "" || n.DisabledPort() != nil || n.WrongMachine()
	stopped := state.Failure || state.Hold || n.ProvisionState == ErrorState
	keeps := stopped || stillHolds || n.WaitsForWrite()
	return p.History && !keeps
}

// Synced is what the power sync has decided where machine and record differ.
type Synced struct {
	From, To PowerState // of the machine if it is Forced, else of the record
	Forced   bool       // the machine is switched; else the record follows it
	Why      string
}
