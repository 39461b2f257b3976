// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"slices"
	"time"
)

// Node is one bare metal machine: what Ironic's API shows of it and what its owner keeps (claim, intent, counters).
// A Node that was handed out is never written to; Clone first. Object fields are nil or non-nil maps of JSON values
// (nil is shown as {}); "" of a nullable string is the wire's null.
type Node struct {
	// Identity.
	UUID string // lower case, immutable
	Name string `patch:"name"` // unique, "" = none

	// Set by the operator.
	Driver         string         `patch:"driver"` // hardware type: "ipmi", "fake-hardware"
	DriverInfo     map[string]any `patch:"driver_info"`
	Properties     map[string]any `patch:"properties"`
	InstanceInfo   map[string]any `patch:"instance_info"`
	Extra          map[string]any `patch:"extra"`
	NetworkData    map[string]any `patch:"network_data"`
	InstanceUUID   string         `patch:"instance_uuid"` // unique, "" = none
	InstanceName   string         `patch:"instance_name"`
	ChassisUUID    string         `patch:"chassis_uuid"`
	ResourceClass  string         `patch:"resource_class"`
	ConductorGroup string         `patch:"conductor_group"` // lower case, "" = default group
	Description    string         `patch:"description"`
	PlacedOwner    string         `patch:"owner"` // wire "owner": the project that owns the hardware (not the conductor: see Owner)
	Lessee         string         `patch:"lessee"`
	Shard          string         `patch:"shard"`
	ParentNode     string         `patch:"parent_node"` // UUID, "" = none
	AutomatedClean *bool          `patch:"automated_clean"`
	Traits         []string       // sorted

	// Interfaces by kind ("power" -> "ipmitool"); every kind of InterfaceKinds has a value once the node exists.
	Interfaces map[string]string

	// Flags with reasons. A reason is only set while its flag is. The first three follow from the node's Holds.
	Maintenance       bool `patch:"maintenance"`
	MaintenanceReason string
	Fault             string
	ProtectedReason   string `patch:"protected_reason"`
	RetiredReason     string `patch:"retired_reason"`
	Protected         bool   `patch:"protected"`
	Retired           bool   `patch:"retired"`
	DisablePowerOff   bool   `patch:"disable_power_off"`

	// Set by the conductor.
	RenamedAt            uint32 `json:",omitzero"` // J7: Unix time, rounded up; 0 = never
	PowerState           PowerState
	TargetPowerState     PowerState // on, off or ""
	ProvisionState       State
	TargetProvisionState State
	LastError            string
	DriverInternalInfo   map[string]any // without the keys that stand for typed fields; clients see InternalInfo
	BootMode             string
	SecureBoot           *bool
	Health               string
	ErrorSince           uint32 `json:",omitzero"` // P13: Unix time of LastError; 0 = UpdatedAt counts
	Unproven             bool   `json:",omitzero"` // S15: no login has succeeded since the node got its BMC's address; see LoggedIn

	OffWithParent bool `json:",omitzero"` // P8: the machine went off with a parent, and has not run since

	ConsoleEnabled   bool
	ConsoleWanted    bool   // what the user asked for (N4); ConsoleEnabled is the actual state
	ConsoleError     string // why its serial line could not be restored, as last_error says; "" = no attempt has failed
	CleanStep        map[string]any
	DeployStep       map[string]any
	ServiceStep      map[string]any
	RaidConfig       map[string]any
	TargetRaidConfig map[string]any
	AllocationUUID   string

	// Times, UTC; zero = null.
	CreatedAt            time.Time
	UpdatedAt            time.Time // outer changes only (P7)
	ProvisionUpdatedAt   time.Time
	InspectionStartedAt  time.Time
	InspectionFinishedAt time.Time

	// Safety state; never exposed directly.
	Owner     Owner    // S1: who may write; Epoch counts owners and only grows
	Intent    *Intent  // S8: the operation under way; nil = none, and then there is no reservation
	Paused    *Intent  // the operation that waits for an external event; it runs nothing here and does not reserve the node
	SyncFails int      // P2: consecutive power-sync failures or mismatches
	Refused   *Refusal // S28: of the account that driver_info names; nil = none since a login was accepted
	Resolved  string   // last resolved address of the BMC's host name; "" = no host name, or never resolved
	Shared    string   // S15: why the power sync does not switch the machine, as last_error says when nothing else does; "" = it does
	Overdue   *Overdue // target that the last power command had not reached when its operation ended; nil = none

	MayGoOffTill time.Time `json:",omitzero"` // until then a power-off that was not seen to end may still take effect; zero = there is none
	Copies       *Copies   `json:",omitzero"` // S27: nil = no power command may still land

	TimelineSeq  uint64 // counts the records written to its timeline
	Outer        uint64 // P7: counts changes that a client can see: the ETag
	Fenced       uint64 // S11: epoch of the claim over another owner's operation whose permits may still be valid; 0 = none may
	Quarantined  string // S13: why Step must not run on this node any more; "" = healthy
	Unread       bool   // L6: the record comes from a backup, a recovered log or a doubted one, and the machine has not been read since
	Doubted      bool   `json:",omitzero"` // L6: Unread is due to doubt, so the power sync still switches the machine on
	WasAvailable bool   `json:",omitzero"` // L6: it has gone from available to manageable while Unread
	Suspect      bool   `json:",omitzero"` // L6: it has a hold of the kind HoldSuspect
	Check        Check  `json:",omitzero"` // L6: of the flow under way

	Reinstalls bool `json:",omitzero"` // G2: the deployment that runs or has failed follows an instance, whose data the machine still has
	Unwatched  bool `json:",omitzero"` // P9: the machine was off before a maintenance, has not been read since, and its start would matter

	// ProvisionalDeploy says that a release before 0.10.0 has set the deploy interface "fake", and nobody has chosen one since (F5).
	ProvisionalDeploy bool `json:",omitzero"`

	ErrorNote ErrorNote `json:",omitzero"`  // of LastError; beside the flags, it takes no further memory
	Marks     []Mark    `json:",omitempty"` // since when its protections hold

	// WantedPower is the power that a machine should have, while the power sync does not see to that (P11, P15). On: it ran until an
	// emergency stop, or is in use and ran when the sync gave up on it. Off: a power-off has failed, or has come during a stop. "" = neither.
	WantedPower PowerState `json:",omitzero"`

	KeptOff *KeptOff `json:",omitzero"` // P15: nil = it may be started

	Machine *KnownMachine `json:",omitzero"` // I1: nil = neither its BMC nor an agent has been asked

	SSH *SSHConsole `json:",omitzero"` // nil = no console was opened over SSH

	Newcomer Newcomer `json:",omitzero"` // F6

	StoredHolds []Hold `json:",omitempty"` // G3: read them with Holds, which also understands an old record, and with Stops

	ErrorCause   ErrorCause `json:",omitzero"` // of LastError
	GuardWarning string     `json:",omitzero"` // S17: what the guard has added to LastError; "" = nothing

	AgentStart time.Duration // from fetching the ramdisk to the lookup, at the last boot; 0 = unknown

	Standby *AgentBoot `json:",omitzero"` // fast track: the agent that waits for the next flow; nil = none

	// Clients see these three as keys of driver_internal_info (ADR 70). What they point to is replaced, never written to.
	Guard       Guard         `json:",omitzero"` // S17: the BMC's work that must not be interrupted
	Installer   *Installation `json:",omitzero"` // S19: the last installer; nil = none since the last deployment or tear down
	OpenCleanUp *CleanUp      `json:",omitzero"` // S18: what is left to do in Neutron, in Cinder or at the BMC; nil = nothing

	// ShownInfo saves InternalInfo the work for a node that was decoded; nil = it must be done. The rules neither read nor update it.
	ShownInfo *ShownInfo `json:"-"`

	// Undo holds the failed changes of VIFs that are still to be undone, one for each VIF.
	Undo []ChangeVIF `json:",omitempty"`

	// Hardware follows from the inventory and the firmware record; nil = unknown. The owner restores it in an old record that lacks it.
	Hardware *Summary

	// StoredSteps is the store's note of where it keeps a long list of steps; nil = in the record. The rules neither read nor update it.
	StoredSteps *StoredSteps

	// Rev is the log position that last wrote this record; filled by the store on reading, 0 = not stored yet.
	Rev Rev
	// Created is the log position of the record's creation: Ironic's id order. Filled by the store.
	Created Rev
}

// Large refers to a value that the store keeps outside its record, such as the config drive in instance_info (L7).
type Large struct {
	ID   string
	Key  string // decrypts the value, so it is a secret
	Size int    // bytes of the value as JSON
}

// String leaves out the key, so that no message or log line shows it.
func (l Large) String() string { return "large value " + l.ID }

// StoredSteps says how the store puts the steps of an operation together: the first Own steps of the record, then List from index From on.
// The other steps in the record only summarize that part of List. A node that was read from a store has all its steps.
type StoredSteps struct {
	Op        string     // ID of the operation
	Own, From int        `json:",omitzero"`
	Ref       Large      `json:"-"`
	List      []StepSpec `json:"-"` // what Ref refers to; nil = not read yet
}

// Owner says which conductor owns a node (S1).
type Owner struct {
	Name        string // stable conductor name, "" = nobody
	Incarnation uint64 // random per process start
	Epoch       uint64 // counts owners; it only grows
}

// Class says what may be done about an effect whose outcome is not known (S12).
type Class string

// Effect classes of S12.
const (
	Repeat Class = "repeat" // on, off, boot device: send again
	Probe  Class = "probe"  // read first, then decide
	Once   Class = "once"   // chassis reset, NMI: never send again
)

// Intent is a committed operation that is under way (S8). It holds all that a later owner needs to end it.
type Intent struct {
	ID      string    // operation id (UUID)
	Verb    string    // a Verb constant: what was asked
	Phase   string    // text in flows, a fixed name in power and console operations (ADR 41); each phase is a commit
	Count   int       // phases begun, this one included: the outcome of an earlier one is stale
	Class   Class     // what to do when the outcome of this phase is lost
	Owner   Owner     // who opened or claimed it
	Since   time.Time // when the operation began. Rules read it for deadlines and order; it may come from another conductor's clock
	Phased  time.Time // when this phase was committed. It bounds waits and retries, and may come from another conductor's clock too
	Renewed uint64    `json:",omitzero"` // 0.4.0 counts its renewals of the permit here

	Target  PowerState    `json:",omitzero"` // power verbs: as asked
	Timeout time.Duration `json:",omitzero"` // power verbs: time limit of each wait; 0 = the default
	Device  string        `json:",omitzero"` // boot device verbs
	Persist bool          `json:",omitzero"` // boot device verbs
	By      string        `json:",omitzero"` // who asked: user name, "" = the conductor itself
	Request string        `json:",omitzero"` // id of the API request (Meta.RequestID), "" = none: the notification of the end names it too
	Sync    bool          `json:",omitzero"` // opened by power sync: the failure counter is written with the result (P4)
	Manual  bool          `json:",omitzero"` // manual cleaning: ends in manageable
	Runbook bool          `json:",omitzero"` // automated cleaning: a runbook gave the steps, so the agent adds none
	Steps   []StepSpec    // steps still to run, the running one first
	Agent   bool          `json:",omitzero"` // flows: an agent that the machine boots does the work
	Part    int           `json:",omitzero"` // number of finished parts of Steps[0], without those that drivers declare
	Plan    Plan          `json:",omitzero"` // the parts of Steps[0] that remain
	Task    string        `json:",omitzero"` // ID of the remote task that runs Steps[0], such as an agent's command
	Stop    bool          `json:",omitzero"` // it ends after the step that runs: an abort was asked for
	Waits   Wait          `json:",omitzero"` // Paused: for what
	Till    time.Time     `json:",omitzero"` // Paused: the deadline; zero = none
	Sought  time.Time     `json:",omitzero"` // time of a lookup that got no token since the last boot, as a restarted agent sends; zero = none
	Tries   int           `json:",omitzero"` // how often the first of Steps has failed
	Revived int           `json:",omitzero"` // how often a lost agent was booted again

	Requester Requester `json:",omitzero"` // of Request

	SparesUpdate bool `json:",omitzero"` // a requested power action: it cuts no machine that shows an update (P12)
	LeavesOff    bool `json:",omitzero"` // a reboot that is one of many: it starts no machine that it finds off in maintenance
	BreaksUpdate bool `json:",omitzero"` // its request has accepted a broken update; likewise

	SelfOff  bool `json:",omitzero"` // P14: the power sync starts a machine that has switched itself off
	Forces   bool `json:",omitzero"` // a soft power-off: a power-off follows if it fails
	Restores bool `json:",omitzero"` // the power-on of RestorePower; likewise

	CleaningFailure string `json:",omitzero"` // tear down: why the cleaning that follows must fail; see SetProvision

	// Returns says that a manual cleaning has taken the node from available, and ends there.
	Returns bool `json:",omitzero"`

	Inventoried bool `json:",omitzero"` // inspection: the agent's inventory is stored
	Netboot     bool `json:",omitzero"` // the instance boots from the network, not from the disk
	Media       bool `json:",omitzero"` // ramdisks boot from a virtual CD, not from the network
	Replanned   int  `json:",omitzero"` // how often the agent's hardware managers have changed
	StaysOn     bool `json:",omitzero"` // disable_power_off: the steps reset the machine instead of switching it off and on
	Seen        Sign `json:",omitzero"` // of this boot

	Probed      bool      `json:",omitzero"` // Paused: the agent has missed its deadline, and a last poll decides
	Unreachable time.Time `json:",omitzero"` // Paused: since when polls fail although heartbeats arrive; zero = they succeed

	ChecksBoot  bool     `json:",omitzero"` // boot mode or secure boot are to be read back after the next boot
	Inserted    bool     `json:",omitzero"` // the virtual drive may hold this flow's CD
	Cleanup     bool     `json:",omitzero"` // it follows a failed flow or repeats an undo, and its own failures leave last_error alone
	ChildrenOff []string `json:",omitzero"` // UUIDs of the children that were on when the flow switched the machine off
	Revives     bool     `json:",omitzero"` // they get their power back even if the flow's steps leave the machine off

	Stopped Stopped `json:",omitzero"` // what a firmware update has shut down and not yet started again
	Reason  string  `json:",omitzero"` // Paused: why the step's last poll has not ended the wait; "" = its driver gives no reason

	Boot *AgentBoot `json:",omitzero"` // fast track: what the flow's agent was booted from; nil = it must not be kept

	Released *Released `json:",omitzero"` // VerbRelease: the operation that is ended

	Change *PasswordChange `json:",omitzero"` // VerbPassword; it is replaced, never written to
}

// StepSpec is one deploy, clean, verify or service step (spec flows.md section 2).
type StepSpec struct {
	Interface string // "" = one of our own, which no client sees
	Step      string
	Priority  int
	Args      map[string]any
	Agent     bool `json:",omitzero"` // the agent on the machine does it
	Reboot    bool `json:",omitzero"` // it is over once the machine has booted the agent again
	Kept      bool `json:",omitzero"` // it must not be aborted

	OnChildren bool     `json:",omitzero"` // it runs on the node's children instead
	Children   []string `json:",omitzero"` // OnChildren: UUIDs that limit it; none = all
}

// Reservation is the wire's reservation: the name of the conductor whose operation is under way, "" = none (S8).
func (n *Node) Reservation() string {
	if n.Intent == nil {
		return ""
	}
	return n.Intent.Owner.Name
}

// Clone returns a copy that may be written to field by field. Maps and slices are shared: replace them, do not write
// into them (use With and Without).
func (n *Node) Clone() *Node {
	c := *n
	if n.Intent != nil {
		c.Intent = new(*n.Intent)
	}
	if n.Paused != nil {
		c.Paused = new(*n.Paused)
	}
	if n.KeptOff != nil {
		c.KeptOff = new(*n.KeptOff)
	}
	return &c
}

// With returns a copy of m in which key is value.
func With(m map[string]any, key string, value any) map[string]any {
	c := make(map[string]any, len(m)+1)
	maps.Copy(c, m)
	c[key] = value
	return c
}

// Without returns a copy of m without the keys; m itself when it has none of them.
func Without(m map[string]any, keys ...string) map[string]any {
	if !slices.ContainsFunc(keys, func(k string) bool { _, ok := m[k]; return ok }) {
		return m
	}
	c := maps.Clone(m)
	for _, k := range keys {
		delete(c, k)
	}
	return c
}
