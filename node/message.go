// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"time"
)

// Msg is what an actor receives: a request (imperative) or an outcome (past). MsgName names it in errors and logs.
type Msg interface{ MsgName() string }

// Handling says how a request is treated on its way to its node.
type Handling struct {
	Reads bool  // read-only, so it may be retried when its response was lost
	Free  bool  // it needs no lock: it cannot conflict with a running operation
	Told  []any // keys and values for the audit line: API terms only, no user-supplied values

	Waits time.Duration // for the lock, if that is longer than the lock retry time
}

// HandlingOf returns m's Handling. By default a message changes the node, needs the lock and is audited under its name.
func HandlingOf(m Msg) Handling {
	if x, ok := m.(interface{ Handling() Handling }); ok {
		return x.Handling()
	}
	return Handling{Told: []any{"action", m.MsgName()}}
}

// Meta identifies the caller, for the audit line, history and callbacks.
type Meta struct {
	By        string // user name, "" = anonymous
	RequestID string // "req-UUID": the caller's own, else the one in the response
	Minor     int    // microversion of the request, 115 = 1.115
	Rank      Rank   // priority under overload
	Caller    uint32 `json:",omitzero"` // stands for the user, token and address; callers take turns under overload (Q1)

	Requester Requester `json:",omitzero"`

	// Project is that of a caller who is no operator and does not come from Keystone, where Ironic's rules apply (G3).
	Project string `json:",omitzero"`

	If Precondition `json:",omitzero"` // must hold when the request is carried out

	Ticket Ticket `json:",omitzero"` // makes a request of a bulk job take effect at most once (J1); zero = none
	Batch  bool   `json:",omitzero"` // a command or job sends the request to many nodes (G3)
	DryRun bool   `json:",omitzero"` // the rules check the request, and nothing is committed
	Waits  bool   `json:",omitzero"` // a dry run waits for a locked node, as a real request does

	TeardownChecked bool `json:",omitzero"` // a conductor has applied the limit on teardowns to the request (T1)

	Receipt *Receipt `json:",omitzero"` // is stored with the request's effect (R6); nil = it has no idempotency key
}

// Rank orders requests under overload: commands, records, bulk. Power sync results come last.
type Rank uint8

// The ranks. The default is RankRecord.
const (
	RankRecord  Rank = iota // one record is read or changed
	RankCommand             // a caller commands one machine and waits for it
	RankBulk                // many records are created, or whole collections read
)

// String returns the rank's name as used in documents and tests.
func (r Rank) String() string {
	switch r {
	case RankCommand:
		return "command"
	case RankBulk:
		return "bulk"
	default:
		return "record"
	}
}

// Requests of the API. The reply of each (the first result of Commands.Do) is named in its comment.
type (
	// CreateNode stores a new node; defaults of interfaces are filled in. Reply: *Node.
	CreateNode struct {
		Node *Node // as asked for, UUID set; ProvisionState enroll, or available below 1.11. Enrolling adds traits and a maintenance
	}
	// UpdateNode replaces the root fields named in Changed (wire names) by those of Want, if the node's Outer is still
	// Base; else Kind Stale: read again and repeat. Reply: *Node.
	UpdateNode struct {
		Base            uint64
		Want            *Node
		Changed         []string
		Removed         []string // those of Changed that a "remove" operation took away (defaults, name)
		ResetInterfaces bool
		SwitchesDriver  bool   // interfaces and login follow a new driver
		Veto            string // why the owner refuses it although the rules allow it, "" = it does not
		VetoKind        Kind   // of Veto, "" = Invalid

		Trial *LoginTrial `json:"-"` // by the owner; nil = it has not tried the new login

		Only    *Reasons `json:",omitzero"` // what ends if it unsets maintenance; nil = the whole maintenance
		Enrolls bool     `json:",omitzero"` // a repeated enrollment sends it; see NewerPasswordKey
	}
	// DeleteNode removes a node and its dependent records. Reply: nil.
	DeleteNode struct{}
	// SetMaintenance is PUT and DELETE /maintenance. Reply: nil.
	SetMaintenance struct {
		On      bool
		Reason  string
		Suspect bool `json:",omitzero"` // with On: the conductor sets it, because the machine may be in use (L6)

		EvenIfInUse bool `json:",omitzero"` // without On: the sender has checked the machine (G3)

		Only *Reasons `json:",omitzero"` // without On: what ends; nil = the whole maintenance

		Author string `json:",omitzero"` // with On, in a batch: see Hold
	}
	// SetPower is PUT states/power. The reply (nil) comes once the intent is committed.
	SetPower struct {
		Target  PowerState
		Timeout time.Duration // 0 = not given
		For     string        `json:",omitzero"` // UUID of the parent or child whose power change needs this one; "" = a user asks

		// FailFlow says that preflight_failure is fail, so that a stop is not answered like a busy node (I7).
		FailFlow bool `json:",omitempty"`
		// BreaksUpdate accepts a power cut during another tool's firmware write (P12).
		BreaksUpdate bool `json:",omitzero"`
		// ForceAfter has the power cut if a soft power-off has not succeeded in that time; 0 = never.
		ForceAfter time.Duration `json:",omitzero"`
	}
	// SetProvision is PUT states/provision. The reply (nil) comes once the new state is committed.
	SetProvision struct {
		Verb           string // wire target: "manage", "active", "deleted" ...
		Configdrive    any    // string or object, nil = none
		DeploySteps    []StepSpec
		CleanSteps     []StepSpec
		ServiceSteps   []StepSpec
		RescuePassword string
		DisableRamdisk bool
		Project        string `json:",omitempty"` // of the caller's token, for automatic_lessee_source; "" = it has none
		Lessee         string `json:",omitempty"` // a deployment leases the node to it for the life of the instance

		Images   map[string]Image `json:",omitempty"` // from Glance, by the keys that name them; the API has checked the sender's access
		Resolved *ResolvedImage   `json:",omitempty"` // what the API has found at image_source for a deployment

		// ImagePending says that the API has not finished comparing the image with its checksum, so the flow waits for that first.
		ImagePending bool `json:",omitempty"`

		Installer *Installer `json:",omitempty"` // a deployment boots it instead of an agent

		RequestDigests string `json:",omitempty"` // for RequestDigestsKey; "" = the request is Ironic's

		// Changes are applied before the verb, and are stored only if that is accepted.
		// They must change neither the node's drivers, its conductor group nor its BMC.
		Changes *UpdateNode `json:",omitempty"`

		// Returns lets a manual cleaning take an available node, which is available again if it succeeds. The node's children then get
		// their power back, whatever its state was. Only jobs set it.
		Returns bool `json:",omitempty"`

		// Uncleaned makes a Newcomer available without a cleaning, because Ironic has cleaned it. Only a takeover sets it.
		Uncleaned bool `json:",omitempty"`

		// FailFlow asks for a failed flow in place of a refusal for what the node names or lacks (preflight_failure).
		FailFlow bool `json:",omitempty"`
		// Failure is the text of such a refusal by the API's own checks. The flow never runs with it.
		Failure string `json:",omitempty"`
		// CleaningFailure is what the API's checks have against the cleaning after a tear down. The instance is removed, and the cleaning fails with it.
		CleaningFailure string `json:",omitempty"`
	}
	// SetBootDevice is PUT management/boot_device. The reply (nil) comes when the BMC has answered.
	SetBootDevice struct {
		Device     string
		Persistent bool
	}
	// GetBootDevice asks the BMC, under the lock. Reply: BootDevice.
	GetBootDevice struct{}
	// InjectNMI is PUT management/inject_nmi. The reply (nil) comes when the BMC has answered.
	InjectNMI struct{}
	// SetConsole is PUT states/console. Reply: nil.
	SetConsole struct{ Enabled bool }
	// SetTraits replaces all traits, or with Add or Remove changes one in the node's current set, so that two clients who add one each
	// both succeed. Names are checked by the API. Reply: nil.
	SetTraits struct {
		Traits []string // sorted; not used with Add or Remove
		Add    string
		Remove string
	}
	// Release is "ferrite node release --allow unknown-state" (S13): it takes the open operation from the conductor that holds it and ends it with an
	// error when no command of it can be in flight any more. The receiving conductor handles it, owner or not: it is never forwarded. The
	// reply (nil) comes when the operation has ended.
	Release struct {
		Op    string // only this operation; "" = any
		Guard bool   // it lifts the guard of an idle node instead, and ends nothing (S17)
	}
)

// BootDevice is the reply to GetBootDevice. Known false: both are null on the wire.
type BootDevice struct {
	Device     string
	Persistent bool
	Known      bool
}

// Validity is one interface's line of GET validate.
type Validity struct {
	OK     bool
	Reason string // why not; when OK a warning, "" = none
}

// MsgName names the message.
func (CreateNode) MsgName() string     { return "CreateNode" }
func (UpdateNode) MsgName() string     { return "UpdateNode" }
func (DeleteNode) MsgName() string     { return "DeleteNode" }
func (SetMaintenance) MsgName() string { return "SetMaintenance" }
func (SetPower) MsgName() string       { return "SetPower" }
func (SetProvision) MsgName() string   { return "SetProvision" }
func (SetBootDevice) MsgName() string  { return "SetBootDevice" }
func (GetBootDevice) MsgName() string  { return "GetBootDevice" }
func (InjectNMI) MsgName() string      { return "InjectNMI" }
func (SetConsole) MsgName() string     { return "SetConsole" }
func (SetTraits) MsgName() string      { return "SetTraits" }
func (Release) MsgName() string        { return "Release" }

// Precondition makes a request depend on the version of one record, as HTTP's If-Match does. The zero value always holds.
type Precondition struct {
	Kind    uint8  // the store's number for the kind of record
	UUID    string // of the record
	Version uint64 // Outer of a node (P7), Rev of any other record
}

// Check refuses a request unless the record has the wanted version. A deleted record has version 0.
func (p Precondition) Check(op string, version uint64) error {
	if p.UUID == "" || version == p.Version {
		return nil
	}
	return &Error{Op: op, Kind: PreconditionFailed, Text: fmt.Sprintf(
		`%s has changed: it is at version "%d", wanted "%d" (If-Match). Nothing was done; read it again.`, p.UUID, version, p.Version)}
}

// Ticket names the record of one node in a bulk job, at one revision. The commit of a request that carries the ticket
// also rewrites that record, on the condition that it still has this revision. A ticket is therefore good for one commit (J1).
type Ticket struct {
	ID  string
	Rev Rev
}
