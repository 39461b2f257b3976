// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"strings"
	"time"
)

// An address is no identity: leases are exchanged, and boards are replaced. So a node remembers what its BMC has said about its machine
// (I1), and that is compared with what the BMC says now (I2).

// Identity is what a BMC says about which machine it has. Drivers leave out placeholders, and a zero field proves nothing.
type Identity struct {
	GUID   GUID   `json:",omitzero"`
	Serial string `json:",omitzero"`

	MAC string `json:",omitzero"` // of the BMC itself, or NoMAC; it is read only where the other values tell nothing (see identity_mac.go)

	Controller GUID `json:",omitzero"` // of a blade's chassis controller; it only shows when the blade must be asked again
	Drawn      bool `json:",omitzero"` // the BMC has no serial number, and its GUID looks like one that is drawn at each start
}

// Conflicts reports whether both have a GUID or a serial number, and these differ.
func (i Identity) Conflicts(other Identity) bool { return !i.Changes(other).IsEmpty() }

// Changes returns those values of a later answer that contradict this one.
func (i Identity) Changes(later Identity) (changed Identity) {
	if !i.GUID.IsZero() && !i.GUID.Is(later.GUID) {
		changed.GUID = later.GUID
	}
	if i.Serial != "" && !strings.EqualFold(i.Serial, later.Serial) {
		changed.Serial = later.Serial
	}
	return changed
}

// Shares reports whether both have the same GUID or the same serial number.
func (i Identity) Shares(other Identity) bool {
	sameGUID := !i.GUID.IsZero() && i.GUID.Is(other.GUID)
	return sameGUID || i.Serial != "" && strings.EqualFold(i.Serial, other.Serial)
}

// IsSame reports whether a value agrees, and none differs.
func (i Identity) IsSame(other Identity) bool { return i.Shares(other) && !i.Conflicts(other) }

// Admits reports whether requests that are meant for this machine may go to one that has shown these values.
func (i Identity) Admits(shown Identity) bool {
	otherController := !i.Controller.IsZero() && !shown.Controller.IsZero() && i.Controller != shown.Controller
	return !otherController && !i.Conflicts(shown)
}

// With returns the identity with the values that a later answer has.
func (i Identity) With(later Identity) Identity {
	i.GUID, i.Serial, i.Controller = cmp.Or(later.GUID, i.GUID), cmp.Or(later.Serial, i.Serial), cmp.Or(later.Controller, i.Controller)
	if later.HasMAC() || i.MAC == "" {
		i.MAC = later.MAC
	}
	return i
}

// IsEmpty reports whether nothing identifies the machine.
func (i Identity) IsEmpty() bool { return i.GUID.IsZero() && i.Serial == "" }

// KnownMachine is what a node's record says about its machine: what the BMC and the agent have reported, and its disks. It is replaced,
// never changed.
type KnownMachine struct {
	Identity        // by the BMC
	Source   string // the protocol that has reported it; see Drivers.SourceOf

	Former   *Identity `json:",omitzero"` // before the last new board or driver
	Standing Standing  `json:",omitzero"`

	Readdressed bool   `json:",omitzero"` // an operator has changed the address, and the machine has not been seen there yet
	Left        string `json:",omitzero"` // with that, and until a board there is proven: the earlier EndpointOf
	Repaired    bool   `json:",omitzero"` // an operator has set maintenance, and the machine has not been seen since its end

	Renewed  time.Time `json:",omitzero"` // when only the GUID last changed
	Restless bool      `json:",omitzero"` // the GUID changes so often that it is no longer kept

	Other *OtherMachine `json:",omitzero"` // nil = nothing contradicts the identity

	Agent *AgentIdentity `json:",omitzero"` // nil = unknown, so the inventory counts
	Stray *StrayAgent    `json:",omitzero"` // nil = the last agent was the node's own

	Disks Disks      `json:",omitzero"`
	Taken *TakenDisk `json:",omitzero"`

	HadTenant bool `json:",omitzero"` // an instance has left, and no agent has listed the disks yet (D3)

	Erasure *ErasureNotes `json:",omitzero"` // D6: nil = there is nothing to note
}

// Standing says how a node has come by a board on which no agent has run since; "" = it has no such board.
type Standing string

// The standings.
const (
	BoardUnproven Standing = "unproven" // by a repair, and it has yet to show a port or a disk of the node
	BoardProven   Standing = "proven"   // by a repair that needs no more proof
	BoardAccepted Standing = "accepted" // an operator wants this machine, whatever its parts are
)

// Identities returns those by which other nodes find the record of the node's machine.
func (n *Node) Identities() []Identity {
	k := n.Machine
	if k == nil {
		return nil
	}

	all := append(make([]Identity, 0, 4), k.Identity)
	if k.Agent != nil && k.Agent.Serial != k.Serial {
		all = append(all, Identity{Serial: k.Agent.Serial})
	}
	if label := n.Summary().Serial; label != k.Serial { // from the nameplate or the inventory
		all = append(all, Identity{Serial: label})
	}
	if k.Former != nil {
		all = append(all, *k.Former)
	}
	if k.Other != nil {
		all = append(all, k.Other.Identity)
	}
	return all
}

// AskedBMC reports whether the node's BMC has been asked for its machine. k may be nil.
func (k *KnownMachine) AskedBMC() bool { return k != nil && (k.Source != "" || !k.IsEmpty()) }

// LastIdentity returns what a BMC has last said about the node's own machine, if need be by an earlier driver.
func (k *KnownMachine) LastIdentity() Identity {
	if k.IsEmpty() && k.Former != nil {
		return *k.Former
	}
	return k.Identity
}

// AwaitsProof reports whether a new board has yet to show a port or a disk of the node (I5). k may be nil.
func (k *KnownMachine) AwaitsProof() bool { return k != nil && k.Standing == BoardUnproven }

// AwaitsProofElsewhere reports whether that board is at a changed address, which may be mistyped (I4). k may be nil.
func (k *KnownMachine) AwaitsProofElsewhere() bool { return k.AwaitsProof() && k.Left != "" }

// AddressChanged reports whether an operator has given an address that has shown nothing of the node. k may be nil.
func (k *KnownMachine) AddressChanged() bool { return k != nil && (k.Readdressed || k.Left != "") }

// Copy returns a record that may be changed. k may be nil.
func (k *KnownMachine) Copy() KnownMachine {
	if k == nil {
		return KnownMachine{}
	}
	return *k
}

// OtherMachine is a machine that answers in place of a node's own.
type OtherMachine struct {
	Identity
	Tolerated bool   `json:",omitzero"` // it is at an address that an operator gave, so only work that could harm it waits (I4)
	Taken     bool   `json:",omitzero"` // it is another node's
	Holder    string `json:",omitzero"` // the UUID of that node
	Note      string // what operators read: both machines, whose the other one is, and what to do
	Brief     string // the same for a list of problems
	Fix       string `json:",omitzero"` // the part of Note that corrects the addresses; "" = none is known
}

// AcceptKey is the key of driver_info by which a PATCH accepts the other machine. It is never stored.
const AcceptKey = "accept_machine"

// OtherMachine returns the machine that answers in place of the node's own; nil = there is none.
func (n *Node) OtherMachine() *OtherMachine {
	if n.Machine == nil {
		return nil
	}
	return n.Machine.Other
}

// WrongMachine reports whether the node is stopped, because its BMC's address leads to another machine (I3).
func (n *Node) WrongMachine() bool { return n.OtherMachine() != nil }

// Expected returns the machine that the node's requests go to.
func (k *KnownMachine) Expected() Identity {
	if k.Other != nil && k.Other.Tolerated {
		return k.Other.Identity
	}
	return k.Identity
}

// MachineSeen is a complete answer of a node's BMC about its machine.
type MachineSeen struct {
	Identity
	Signs
	At string // Drivers.PlaceOf the record under which the BMC was asked
}

// Signs are what tells a repaired machine from somebody else's. A zero field is unknown.
type Signs struct {
	Power PowerState
	Cards []string // MAC addresses
}

// MsgName names the message.
func (MachineSeen) MsgName() string { return "MachineSeen" }

// SourceOf names the protocol of a node's power interface by the key of its address; "" = it has no BMC.
func (d Drivers) SourceOf(n *Node) string { return d.Of(n, "power").Reach.Address }

// PlaceOf is where driver_info says that a node's machine is. Unlike MachineOf, it stays when a host name is resolved.
func (d Drivers) PlaceOf(n *Node) string {
	unresolved := *n
	unresolved.Resolved = ""
	return d.SourceOf(n) + " " + d.MachineOf(&unresolved)
}

// EndpointOf returns the host and the port of a node's BMC, as driver_info has them.
func (d Drivers) EndpointOf(n *Node) string {
	host, port := d.WhereIs(n)
	return host + " " + port
}

// LostMachine reports whether the node's address no longer leads to its machine, or may not.
func (n *Node) LostMachine() bool {
	known := n.Machine.Copy()
	return known.Other != nil || known.Readdressed || n.SyncFails > 0
}

// HostOf returns the IP address of a node's BMC, or else its host name.
func (d Drivers) HostOf(n *Node) string {
	if ip := d.BMCAddress(n); ip.IsValid() {
		return ip.String()
	}
	host, _ := d.WhereIs(n)
	return host
}
