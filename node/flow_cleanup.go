// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// This file has the record of what a node's operations have left open in other services, and what that forbids (S18).
// rules/flow_cleanuplife.go says how the record is kept.

// CleanUp is what is left to do for a node in Neutron, in Cinder or at its BMC. The node's owner sends RepeatCleanUp until nothing is.
type CleanUp struct {
	Since  time.Time         // for humans only
	Failed map[string]string // why the last try has failed, by kind of interface, or under LeftCD and LeftOn
	Ports  bool              // a port of ours may be bound, even if no record names it
	VIFs   []string          // those of Node.Undo

	// Write identifies the phase whose write to a switch port may still be under way; "" = there is none. Each owner waits for Wait
	// by its own clock.
	Write string
	Wait  time.Duration
}

// What a failed flow has left at its machine, as keys of CleanUp.Failed.
const (
	LeftCD = "eject"     // its CD may still be in the drive
	LeftOn = "power_off" // it was to be switched off, and may still run
)

// CleanUpState says what comes next in a clean-up.
type CleanUpState string

// The states of a clean-up, in the order in which it works through them.
const (
	CleanUpWaits   CleanUpState = "waits"   // for the switch, which may still work on a write (S18)
	CleanUpRepeats CleanUpState = "repeats" // the drivers' parts for a failure
	CleanUpUndoes  CleanUpState = "undoes"  // failed changes of VIFs
	CleanUpAtBMC   CleanUpState = "at BMC"  // LeftOn and LeftCD
	CleanUpDone    CleanUpState = "done"
)

// State returns the clean-up's state.
func (c CleanUp) State() CleanUpState {
	switch {
	case c.Write != "":
		return CleanUpWaits
	case c.NeedsParts():
		return CleanUpRepeats
	case len(c.VIFs) > 0:
		return CleanUpUndoes
	case c.NeedsBMC():
		return CleanUpAtBMC
	default:
		return CleanUpDone
	}
}

// Open reports whether anything is left.
func (c CleanUp) Open() bool { return c.State() != CleanUpDone }

// NeedsCalls reports whether anything is left that waiting does not end.
func (c CleanUp) NeedsCalls() bool { return c.Ports || len(c.Failed) > 0 || len(c.VIFs) > 0 }

// NeedsParts reports whether the drivers' parts for a failure must run again.
func (c CleanUp) NeedsParts() bool { return c.Ports || c.failedService() != "" }

// NeedsBMC reports whether something is left at the machine.
func (c CleanUp) NeedsBMC() bool { return c.Has(LeftOn) || c.Has(LeftCD) }

// Has reports whether the last try of a kind has failed.
func (c CleanUp) Has(kind string) bool { return c.Failed[kind] != "" }

// failedService returns the first kind of interface whose parts have failed; "" = there is none.
func (c CleanUp) failedService() string {
	if at := slices.IndexFunc(HookKinds, c.Has); at >= 0 {
		return HookKinds[at]
	}
	return ""
}

// BMCIsAway reports whether the record says that the node's own BMC cannot be commanded now. Another commit ends that.
func (n *Node) BMCIsAway() bool {
	unknown := n.WrongMachine() || n.Machine != nil && n.Machine.Readdressed
	silent := n.Fault == FaultPower || n.SyncFails > 0 && !n.Maintenance // nothing ends the count in a maintenance
	return unknown || silent || n.Refused != nil
}

// Reason says why the clean-up is open.
func (c CleanUp) Reason() string {
	switch {
	case c.failedService() != "":
		return c.Failed[c.failedService()]
	case c.Write != "":
		return "a request to Neutron got no answer, and the switch may still be working on it"
	case len(c.VIFs) > 0:
		return "a failed change of VIF " + c.VIFs[0] + " could not be undone"
	case c.NeedsBMC() && !c.Ports:
		return cmp.Or(c.Failed[LeftOn], c.Failed[LeftCD])
	default:
		return "a flow has ended before its Neutron ports were removed"
	}
}

// CleanUp returns a copy of the node's open clean-up, or one that is done. The transitions below leave the node's own record alone.
func (n *Node) CleanUp() CleanUp {
	if n.OpenCleanUp == nil {
		return CleanUp{}
	}
	return *n.OpenCleanUp
}

// KeepIn writes the clean-up into a node, or removes one that is done.
func (c CleanUp) KeepIn(n *Node, now time.Time) {
	if !c.Open() {
		n.OpenCleanUp = nil
		return
	}
	c.Since = cmp.Or(c.Since, now).UTC().Truncate(time.Second) // as a store gives it back
	n.OpenCleanUp = &c
}

// Fail records why the clean-up of a kind of interface has failed.
func (c *CleanUp) Fail(kind, why string) {
	failed := map[string]string{}
	maps.Copy(failed, c.Failed)
	failed[kind] = fmt.Sprintf("%.600s", why)
	c.Failed = failed
}

// Finish records that a kind of interface has nothing left to repeat.
func (c *CleanUp) Finish(kind string) {
	c.Failed = maps.Clone(c.Failed)
	delete(c.Failed, kind)
	if len(c.Failed) == 0 {
		c.Failed = nil
	}
}

// SuspectPorts records that a port of ours may be bound.
func (c *CleanUp) SuspectPorts() { c.Ports = true }

// FinishNetwork is Finish for the network, once no port of ours can be bound unless a record names it.
func (c *CleanUp) FinishNetwork() {
	c.Ports = false
	c.Finish("network")
}

// AwaitSwitch records a write whose answer nobody saw. The wait is rounded up to whole seconds.
func (c *CleanUp) AwaitSwitch(write string, wait time.Duration) {
	c.Write, c.Wait = write, (wait + time.Second - 1).Truncate(time.Second)
}

// EndWait records that no write can be under way any more.
func (c *CleanUp) EndWait() { c.Write, c.Wait = "", 0 }

// Wiring is what the records and the clock of a node's owner say about its place in Neutron. It is zero without Neutron.
type Wiring struct {
	Cabled   bool          // a port has a local_link_connection, so Neutron may configure a switch
	OwnPorts bool          // a port's record names a Neutron port of ours
	VIFs     []string      // those that are attached
	Waited   time.Duration // since this owner has first seen CleanUp.Write
}

// SwitchBusy says why a node's ports must stay with it; "" = they need not. Another node's writes would not wait for that switch port.
func (n *Node) SwitchBusy() string {
	c := n.CleanUp()
	if c.State() != CleanUpWaits {
		return ""
	}
	return fmt.Sprintf("A request to Neutron for node %s got no answer, and its switch may still be working on it. Try again in %s (neutron.switch_timeout).", n.UUID, c.Wait)
}

// ErrNotCleanedUp is the cause of a refusal that ends when the node's clean-up succeeds.
var ErrNotCleanedUp = errors.New("the clean-up is repeated, so try again when Neutron works; if Neutron is gone for good, " +
	"set the switch ports by hand, set maintenance, and set the node's network_interface to noop")

// InOwnNetwork reports whether a start of the machine outside the steps of a flow could boot a tenant's system in a network of ours.
func (w Wiring) InOwnNetwork(n *Node) bool {
	mayBeBound := w.OwnPorts || n.CleanUp().Ports
	return mayBeBound && !w.RetriesAgent(n)
}

// RetriesAgent reports whether a power request may start the machine in a network of ours, as operators do when its first boot has failed.
// The disk may have an earlier system, and the flow's boot device is used up, so the request sets that again. It does not for a flow that
// has yet to look at its machine: the boot device is what shows a later deployment (L6).
func (w Wiring) RetriesAgent(n *Node) bool {
	p := n.Paused
	if !w.OwnPorts || p == nil || n.Check.Caution != Trusted {
		return false
	}
	if n.ProvisionState.Row().Hold { // only doubt holds a first boot, and the CD of an older record may have been ejected since
		return false
	}
	return p.Verb == VerbInspect || p.Verb == VerbDeploy && p.FirstBoot()
}

// KeptFromDisk reports whether a machine that asks a boot server in a network of ours must wait there. Its flow has stopped, or has yet to
// start it. So it is switched off, or taken out of that network, before anything else happens.
func (n *Node) KeptFromDisk() bool {
	f := n.ProvisionState.Row()
	// A failed node can be managed before its port is gone, and a teardown can fail to switch the machine off.
	stopped := f.Failure || f.Hold || slices.Contains([]State{Manageable, Deleting, ErrorState}, n.ProvisionState)
	i := n.FlowUnderWay()
	// A flow with an agent leaves our network before it starts the disk, and an older record may be at any of its steps.
	hasAgent := i != nil && i.Agent
	bootsRamdisk := hasAgent || i.Pending(PartAgent) || i.Pending(PartInstallerBoot)
	awaitsCleanUp := i == nil && (n.Intent.HasYetToRebind() || n.CleanUp().Ports) // an aborted service is active at once
	staysInOurs := awaitsCleanUp || i.beginsWithCleanUp()
	return stopped || bootsRamdisk || staysInOurs
}

// beginsWithCleanUp reports whether a flow has yet to finish what an earlier one has left open. The flow may be nil.
func (i *Intent) beginsWithCleanUp() bool {
	return i != nil && len(i.Steps) > 0 && i.Steps[0].Is("", StepCleanUp)
}

// Busy reports whether the node has work that a clean-up must not disturb, or is quarantined.
func (n *Node) Busy() bool {
	return cmp.Or(n.Intent, n.Paused) != nil || n.Forgotten() || n.Quarantined != ""
}

// RepeatCleanUp is an owner's message to itself: it tries what an idle node has left open, once no earlier write can be under way.
type RepeatCleanUp struct{}

// MsgName names the message.
func (RepeatCleanUp) MsgName() string { return "RepeatCleanUp" }

// CleanUpForDeletion is an owner's message to itself before it carries out a deletion: no record will name our ports afterwards, and a later
// node would start the machine in their network (H4). It ends the stay of a paused flow too, but switches nothing.
type CleanUpForDeletion struct{}

// MsgName names the message.
func (CleanUpForDeletion) MsgName() string { return "CleanUpForDeletion" }

// HasYetToRebind reports whether the operation takes an active node back to its instance after an abort, and has not bound its VIFs.
// The operation may be nil.
func (i *Intent) HasYetToRebind() bool {
	if !i.EndsInInstance() {
		return false
	}
	verb := i.Verb
	if i.Released != nil {
		verb = i.Released.Verb
	}
	return verb == VerbSteps && slices.ContainsFunc(i.Remaining(), func(id string) bool { return strings.HasPrefix(id, "network.") })
}

// CallsService reports whether a step belongs to a network or storage driver, which talks to a service and not to the BMC.
func (st StepSpec) CallsService() bool {
	ofService := st.Interface == "network" || st.Interface == "storage"
	return ofService && !st.Agent && !st.OnChildren
}
