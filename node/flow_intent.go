// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"ferrite/internal/text/redact"
)

// OutlastsAbort reports whether a paused operation waits for a step that an abort must not interrupt. The operation may be nil.
func (i *Intent) OutlastsAbort() bool {
	return i != nil && (i.Waits == WaitTask || i.Waits == WaitAgent) && i.UnderWay().Kept
}

// FirstBoot reports whether the current step boots the flow's first agent.
func (i *Intent) FirstBoot() bool {
	return len(i.Steps) > 1 && i.Steps[1].Step == StepPlan && i.Steps[1].Args["again"] == nil
}

// EndsInInstance reports whether a flow has yet to boot the instance again.
func (i *Intent) EndsInInstance() bool {
	return i != nil && slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return st.Is("", StepBack) })
}

// LeftInRamdiskKey is the key of driver_internal_info that says that a service ended without starting the instance again.
const LeftInRamdiskKey = "service_left_ramdisk"

// Late reports whether a paused operation has waited too long.
func (i *Intent) Late(now time.Time) bool { return !i.Till.IsZero() && now.After(i.Till) }

// RebootStep is the follow-up by which a driver reboots the machine, or powers it on if it is off.
var RebootStep = StepSpec{Interface: "power", Step: "reboot"}

// ForBMCArg is the argument of a StepBoot, ShutdownStep or StartStep that a driver has asked for.
const ForBMCArg = "for_bmc"

// Is reports whether the step has an interface and a name.
func (st StepSpec) Is(iface, name string) bool { return st.Interface == iface && st.Step == name }

// NeedsAgent reports whether the step can run only while the agent does.
func (st StepSpec) NeedsAgent() bool { return st.Agent || st.Is("deploy", "prepare_instance_boot") }

// BootsAgent reports whether the step boots the agent.
func (st StepSpec) BootsAgent() bool { return st.Is("", StepBoot) || st.Is("deploy", "deploy") }

// longestWait is how long a step "wait" may be (spec flows.md section 2).
const longestWait = 30 * time.Second

// WaitDuration returns the duration in the arguments of a "wait" step; 0 = until the next heartbeat. A number may come as text, as
// templates write it. ok is false for anything else.
func WaitDuration(args map[string]any) (_ time.Duration, ok bool) {
	if args["seconds"] == nil {
		return 0, true
	}
	sec, err := strconv.ParseFloat(fmt.Sprint(args["seconds"]), 64)
	if err != nil || sec < 0 || math.IsNaN(sec) {
		return 0, false
	}
	return time.Duration(min(sec, longestWait.Seconds()) * float64(time.Second)), true
}

// WaitOf is WaitDuration for a step that was checked when it was asked for.
func WaitOf(args map[string]any) time.Duration {
	d, _ := WaitDuration(args)
	return d
}

// VerbRelease is the intent of a forced release: it replaces the operation that it ends (S13). A Ferrite that does not know the verb
// leaves it alone.
const VerbRelease = "release"

// Released is the operation that a forced release ends, as it was found.
type Released struct {
	ID      string
	Verb    string
	Phase   string
	Class   Class
	Owner   Owner // who held it
	Since   time.Time
	By      string // who asked for it
	Request string // id of that request

	Requester Requester `json:",omitzero"`
}

// HardwareManagers is the key of driver_internal_info with the versions of the agent's hardware managers, as in Ironic.
const HardwareManagers = "hardware_manager_version"

// Forgotten reports whether the node is in a transition that no recorded operation drives. Version 0.1.0, which did not know paused
// operations, has left such records.
func (n *Node) Forgotten() bool {
	f := n.ProvisionState.Row()
	return n.Intent == nil && n.Paused == nil && (f.Stuck || f.Wait)
}

// Commands reports whether an effect may send mutating commands, for which a foreign permit must have ended.
func Commands(e Effect) bool {
	return !slices.Contains([]EffectKind{None, Verify, HoldOff, FollowStep, AwaitOff, TryPassword}, e.Kind)
}

// InBand reports whether a paused operation waits for a step that the agent runs.
func (i *Intent) InBand() bool { return i.Waits == WaitTask && i.Steps[0].NeedsAgent() }

// SecretSetting reports whether the name of a BIOS setting suggests a secret value.
func SecretSetting(name string) bool { return SecretKey(name) }

// ShownArgs returns the step's arguments for notifications, and for callers who may not write them.
func (st StepSpec) ShownArgs() map[string]any { return ShownArgument(st.Args) }

// OwnArgs returns the step's arguments for callers who may write them, and who compare them with what they wrote: only what looks like a
// secret is masked.
func (st StepSpec) OwnArgs() map[string]any {
	masked, _ := masking{WriteOnlyKey, redact.NamedURLSecrets, true}.object(st.Args)
	return masked
}

// ShownArgument returns an argument of a step without its secrets.
func ShownArgument(args map[string]any) map[string]any {
	masked, _ := masking{SecretKey, MaskURLs, true}.object(args)
	return masked
}

// PausedByMaintenance reports whether the end of a wait must not continue the flow (spec agent.md section 3): an operator may have set
// maintenance to keep the next step from the disks. An abort still ends it.
func (n *Node) PausedByMaintenance() bool {
	p := n.Paused
	if !n.Maintenance || p == nil {
		return false
	}
	startsMachine := p.Stopped != "" && p.OnBMC() // it would stay off for the whole maintenance
	in, _ := n.Installation()
	cdWithheld := n.AwaitsInstallerCD() && in.Failed() // the machine is about to start its disk (H4)
	if p.Stop || startsMachine || cdWithheld || n.ProvisionState.Flow().Inventory {
		return false
	}
	forAgent := p.Agent && p.Waits != WaitPerson
	return forAgent || p.Waits == WaitFile || p.OnBMC()
}
