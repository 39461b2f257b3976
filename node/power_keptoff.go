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

// KeptOff is the record of a machine that nothing may start.
type KeptOff struct {
	Reason   string
	By       string    `json:",omitzero"` // user name; "" = anonymous
	Request  string    `json:",omitzero"` // id of the request, which its power-offs carry
	Asked    time.Time `json:",omitzero"` // when that request came; a repeated stop counts as a new one
	Stage    OffStage
	WaitsFor string `json:",omitzero"` // OffWaits: why, in sentences

	Grace        time.Duration `json:",omitzero"` // for the system to shut down; 0 = it gets none, or has had it
	BreaksUpdate bool          `json:",omitzero"` // see SetPower; it ends when the machine is off

	Ran         bool `json:",omitzero"` // so its restore starts it
	RanIsFinal  bool `json:",omitzero"` // otherwise the BMC's first answer corrects it
	Interrupted bool `json:",omitzero"` // a flow has failed since the request
	Outdated    bool `json:",omitzero"` // L6: a later copy of the data may have restored the machine, so it is not cut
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
	// RestorePower ends that, and starts the machine if it ran. The reply (nil) comes once that is committed.
	RestorePower struct {
		Asked time.Time `json:",omitzero"` // when its job was created, which must not end a later stop; zero = now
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

// waysToRepeat are by the state in which an interrupted flow has left its node.
var waysToRepeat = map[State]string{
	DeployFailed:   `Repeat the deployment or rebuild, such as with "ferrite node deploy NODE --reinstall" and its former arguments.`,
	CleanFailed:    `Run "ferrite node provision manage NODE", and then "ferrite node provision provide NODE" or the manual cleaning.`,
	InspectFailed:  `Repeat it with "ferrite node provision inspect NODE".`,
	RescueFailed:   `Repeat the rescue, or end it with "ferrite node provision unrescue NODE".`,
	UnrescueFailed: `Repeat it with "ferrite node provision unrescue NODE".`,
	ServiceFailed:  `Repeat the service or update, or run "ferrite node provision abort NODE" and "ferrite node power on NODE".`,
	ErrorState:     `Repeat it with "ferrite node undeploy NODE".`,
}

// AfterRestore reports whether RestorePower starts a machine that is kept off. skipped says why it leaves one off that ran or was
// at work, and what to do; NODE stands for the node.
func (n *Node) AfterRestore() (starts bool, skipped string) {
	k, way := n.KeptOff, waysToRepeat[n.ProvisionState]
	stillRuns := k.Stage == OffWaits && n.PowerState == PowerOn
	switch {
	case k.Interrupted && way != "" && n.Maintenance:
		return false, "The machine is not started, because its work was interrupted. " +
			`First end its maintenance, as "ferrite node show NODE" says. ` + way
	case k.Interrupted && way != "":
		return false, "The machine is not started, because its work was interrupted. " + way
	case !k.Ran, stillRuns, n.WorksOnMachine():
		return false, ""
	case n.SelfOffs().LeftOff():
		return false, `The machine is not started, because it kept switching itself off. Check its cooling, and run "ferrite node power on NODE".`
	case n.Maintenance:
		return false, `The machine ran, but is not started, because its node is in maintenance. To start it, run "ferrite node power on NODE".`
	default:
		return true, ""
	}
}
