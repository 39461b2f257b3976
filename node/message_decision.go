// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"

	"ferrite/node/gate"
)

// Decision is what Step decided: commit first (Node, History, Notices in one entry), then run the effects.
type Decision struct {
	Node     *Node // the record to write, even with a refusal (P15); nil = nothing to write
	Delete   bool  // remove the node and its dependent records
	Create   bool  // the record must not exist yet
	History  []Entry
	Notices  []Notice
	Effects  []Effect
	Synced   *Synced   // what the power sync has decided about the machine's power, for the log; nil = nothing
	Evidence string    // what the machine has shown that raises doubt about the whole log (L6); "" = nothing
	Findings *Findings // accepted findings, whose records belong in the same entry; nil = none
	VIF      *VIFEdit  // a change of a port or port group that belongs in the same entry; nil = none
	Erasure  *Erasure  // the record of an erasure that ends, which belongs in the same entry; nil = none
	Reply    any       // for the requester, once committed
	Wait     bool      // the requester waits for the outcome (Done) of the operation instead of the commit

	LeftInNeutron bool // Delete: a VIF may stay bound to the node
	UnaskedCut    bool // P12: it cuts or starts the machine unasked, so the BMC is first asked for a firmware write
}

// EffectKind says what an Effect does.
type EffectKind string

// Effects. All but None, HoldOff and RunStep of fake interfaces talk to the BMC.
const (
	DrivePower EffectKind = "drive power" // read, act, wait for the state
	Verify     EffectKind = "verify"      // read power and vendor; nothing mutating
	RunStep    EffectKind = "run step"    // one deploy, clean, service ... step
	SetBoot    EffectKind = "set boot device"
	SendNMI    EffectKind = "inject nmi"
	// SwitchConsole starts or stops the console (On).
	SwitchConsole EffectKind = "switch console"
	HoldOff       EffectKind = "hold off"    // wait for Hold, touch nothing: permits of a former owner end (S13), or a step waits
	FollowStep    EffectKind = "follow step" // poll a step that runs remotely; read-only
	AwaitOff      EffectKind = "await off"   // read the power state every Pause, until it stays off or Timeout has passed; read-only
	None          EffectKind = "none"        // continue at once: a flow's next phase is decided by its outcome
)

// Effect is one thing to do in the outside world after the commit. Its outcome comes back as Done with the same Op and
// Phase; an outcome is never dropped (S13).
type Effect struct {
	Kind  EffectKind
	Op    string // intent id
	Phase string // of the intent, for display
	Count int    // of the intent
	Class Class
	Acts  gate.Acts // what it may do; the gate is asked about that before it is sent

	Act     PowerState    // DrivePower: PowerOn, PowerOff, SoftPowerOff, or Rebooting = chassis reset
	OrReset bool          // DrivePower: the flow can go on with a reset if the machine cannot be switched off
	Read    bool          // DrivePower: read first; already there means nothing is sent
	Want    PowerState    // DrivePower: the state to wait for
	Again   bool          // DrivePower, RunStep: a former owner may have sent the command already
	Grace   time.Duration // DrivePower: time allowed for the machine to reach the state by itself
	AskFor  time.Duration // DrivePower: the system is first asked to shut down, and gets this long before its power is cut
	Late    time.Duration // DrivePower: how long a BMC may hold a command before it carries it out
	Outlast time.Duration // DrivePower: for so long, a copy of the opposite command may still land (S27)
	Pressed time.Duration // DrivePower: the last part of Outlast, which ends as soon as the machine is seen off
	Pause   time.Duration // DrivePower: wait this long after the command before the first read
	Timeout time.Duration // DrivePower: limit of the wait; Light: duration
	Startup time.Duration // DrivePower: limit of the wait for a machine that shows PoweringOn at Timeout
	Step    StepSpec      // RunStep, FollowStep
	Task    string        // FollowStep: ID of the remote task
	Device  string        // SetBoot, InsertMedia; SwitchIndicator: its name
	Twins   []string      // TryPassword: power interfaces that try the password too, once it is accepted
	Devices []string      // EjectMedia: none = all
	URL     string        // InsertMedia; may hold a secret
	Mode    string        // SwitchBootMode; SwitchIndicator: its state
	Persist bool          // SetBoot
	On      bool          // SwitchConsole, SwitchSecureBoot
	Cold    bool          // ResetBMC
	Raw     []byte        // SendRaw
	Hold    time.Duration // wait before commanding the BMC: a foreign permit may still be good (S11)

	EndsEarly  bool // DrivePower: the machine is read during Hold, and the effect ends as soon as that shows Want (S11)
	MayRestart bool // DrivePower: a soft reboot may be under way, so the machine must be seen to stay off
	Postponed  bool // None: it stands for a clean-up that must wait for an earlier write to the switch
}

// Done returns the effect's outcome with only the identifying fields set.
func (e Effect) Done() Done {
	return Done{Op: e.Op, Phase: e.Phase, Count: e.Count, Postponed: e.Postponed}
}

// Done is the outcome of an effect.
type Done struct {
	Op, Phase    string
	Count        int         // of the phase that it is the outcome of
	ReadErr      string      // DrivePower, Verify: error of the first read; nothing was sent
	Already      bool        // DrivePower: the first read found the wanted state; nothing was sent
	State        PowerState  // DrivePower, Verify: the power state found last; with Err "" = none was read since the command
	Vendor       string      // Verify
	Machine      *Identity   // Verify: nil = the BMC was not asked, or has not answered
	Address      string      // resolved address of the BMC's host name; "" = it has no host name
	Err          string      // error of the command or of the wait
	LoginRefused bool        // with Err, ReadErr or Poll: the BMC has refused the login
	Refused      *Refusal    // with LoginRefused: the driver's count; nil = it has not said
	Demanded     bool        // TryPassword, Verify: the BMC demands a new password
	Twins        []string    // TryPassword: the keys of driver_info whose protocols have accepted the password too
	Taken        bool        // with Err: the BMC has accepted the command
	Unknown      bool        // with Err: the command may or may not have been executed
	OtherWay     bool        // DrivePower, with Err: nothing was done, and the reboot must take its other way
	Cause        Kind        // with Err: kind of refusal for a waiting requester, "" = Internal
	Task         string      // RunStep, FollowStep: ID of the remote task that still runs the step
	Gone         bool        // FollowStep: the agent that got the step does not answer, or has forgotten it
	Deaf         bool        // with Gone: it accepts connections, so its process lives
	Stray        *StrayAgent // RunStep, with Err: the agent runs on another machine
	TakenDisk    *TakenDisk  // RunStep, with Err: the step would destroy another node's disk
	NoRootDisk   bool        // RunStep, with Err: see NoRootDiskError
	Lasting      bool        // RunStep, FollowStep, with Err: another try would fail the same way
	StepsChanged bool        // RunStep, FollowStep: the agent's steps changed since they were fetched; nothing ran
	Learned      *Learned    // RunStep, FollowStep: what the step has found out, nil = nothing

	Poll   time.Duration  // FollowStep, with Task: poll again after this time; 0 = at the next heartbeat
	Reason string         // with Poll: see Intent.Reason
	Result map[string]any // CallPassthru

	Unsettled time.Duration // RunStep, with Err: for how long a write to a switch port may still be under way
	Lingers   time.Duration // DrivePower: for how long a copy of the command may still land (S27)
	Pressed   bool          // with Lingers: all that may land is a soft power-off that the BMC has acknowledged
	Postponed bool          // as in the effect

	NotBegun bool   // doubt, or an objection to Sight, has kept the effect from running (L6)
	Sight    *Sight // what the machine has shown before the effect, or after a failed poll; nil = it was not looked at
}

// MsgName names the message.
func (Done) MsgName() string { return "Done" }

// SyncSample is a power reading of the sweep that did not simply match (P3).
type SyncSample struct {
	Rev    Rev        // record revision that it was compared under
	State  PowerState // what the BMC said; with Failed it is ""
	Err    string     // with Failed: why
	Failed bool

	Refused *Refusal // with Failed: how the BMC refused the login, if it did
	Address string   // resolved address of the BMC's host name; "" = it has no host name, or Failed

	AfterGap bool // P11: the BMC was silent, or this conductor did not read it, since the machine was last seen as recorded
	Watched  bool // P14: it is "off"; since the last match, no reading has failed or stalled, and only the power sync has had the machine
	NewlyOff bool // P14: with Watched: no reading since the last match or correction has said so
	Turn     bool // P10: the reading comes again, because it is the machine's turn to be switched on
}

// MsgName names the message.
func (SyncSample) MsgName() string { return "SyncSample" }

// RecoverySample is a good reading of a node in fault "power failure" (spec power.md section 7).
type RecoverySample struct {
	Rev      Rev
	State    PowerState
	NewlyOff bool // it is "off", and the reading before was not; the next one comes one interval of the power sync later
}

// MsgName names the message.
func (RecoverySample) MsgName() string { return "RecoverySample" }

// Activated is the first message of an owner to a node with an open intent or a transient state (S3).
type Activated struct{}

// MsgName names the message.
func (Activated) MsgName() string { return "Activated" }
