// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/node/gate"
)

// This file has the record of what a node's operations have left open in other services, and what that forbids (ADR 57).
// cleanuplife.go says how the record is kept.

// CleanUpKey is the key of driver_internal_info that holds a CleanUp.
const CleanUpKey = "open_clean_up"

// CleanUp is what is left to do for a node in Neutron or Cinder. The node's owner sends RepeatCleanUp until nothing is.
type CleanUp struct {
	Since  time.Time         // for humans only
	Failed map[string]string // why the last try has failed, by kind of interface
	Ports  bool              // a port of ours may be bound, even if no record names it
	VIFs   []string          // those of Node.Undo

	// Write identifies the phase whose write to a switch port may still be under way; "" = there is none. Each owner waits for Wait
	// by its own clock.
	Write string
	Wait  time.Duration
}

// Open reports whether anything is left.
func (c CleanUp) Open() bool { return c.Write != "" || c.needsCalls() }

func (c CleanUp) needsCalls() bool { return c.needsParts() || len(c.VIFs) > 0 }

func (c CleanUp) needsParts() bool { return c.Ports || len(c.Failed) > 0 }

// Reason says why the clean-up is open.
func (c CleanUp) Reason() string {
	switch {
	case len(c.Failed) > 0:
		return c.Failed[slices.Min(slices.Collect(maps.Keys(c.Failed)))]
	case c.Write != "":
		return "a request to Neutron got no answer, and the switch may still be working on it"
	case len(c.VIFs) > 0:
		return "a failed change of VIF " + c.VIFs[0] + " could not be undone"
	default:
		return "a flow has ended before its Neutron ports were removed"
	}
}

// CleanUpOf reads the record from a node's driver_internal_info.
func CleanUpOf(internal map[string]any) (c CleanUp) {
	stored, ok := internal[CleanUpKey].(map[string]any)
	if !ok {
		return c
	}
	c.Since, _ = time.Parse(time.RFC3339, str(stored["since"])) // none = zero
	c.Wait, _ = time.ParseDuration(str(stored["wait"]))
	c.Ports, c.Write = stored["ports_may_be_bound"] == true, str(stored["unanswered_write"])
	failed, _ := stored["failed"].(map[string]any)
	for kind, why := range failed {
		c.fail(kind, str(why))
	}
	vifs, _ := stored["vifs"].([]any)
	for _, vif := range vifs {
		c.VIFs = append(c.VIFs, str(vif))
	}
	return c
}

func (c *CleanUp) fail(kind, why string) {
	if c.Failed == nil {
		c.Failed = map[string]string{}
	}
	c.Failed[kind] = fmt.Sprintf("%.600s", why)
}

// stored returns the record as JSON values.
func (c CleanUp) stored() map[string]any {
	stored := map[string]any{"since": c.Since.UTC().Format(time.RFC3339)}
	if c.Ports {
		stored["ports_may_be_bound"] = true
	}
	if c.Write != "" {
		stored["unanswered_write"], stored["wait"] = c.Write, c.Wait.String()
	}
	failed, vifs := map[string]any{}, []any{}
	for kind, why := range c.Failed {
		failed[kind], stored["failed"] = why, failed
	}
	for _, vif := range c.VIFs {
		vifs = append(vifs, vif)
		stored["vifs"] = vifs
	}
	return stored
}

// Wiring is what the records and the clock of a node's owner say about its place in Neutron. It is zero without Neutron.
type Wiring struct {
	Cabled   bool          // a port has a local_link_connection, so Neutron may configure a switch
	OwnPorts bool          // a port's record names a Neutron port of ours
	VIFs     []string      // those that are attached
	Waited   time.Duration // since this owner has first seen CleanUp.Write
}

// SwitchBusy says why a node's ports must stay with it; "" = they need not. Another node's writes would not wait for that switch port.
func (n *Node) SwitchBusy() string {
	c := CleanUpOf(n.DriverInternalInfo)
	if c.Write == "" {
		return ""
	}
	return fmt.Sprintf("A request to Neutron for node %s got no answer, and its switch may still be working on it. Try again in %s (neutron.switch_timeout).", n.UUID, c.Wait)
}

// ErrNotCleanedUp is the cause of a refusal that ends when the node's clean-up succeeds.
var ErrNotCleanedUp = errors.New("the clean-up is repeated, so try again when Neutron works; if Neutron is gone for good, " +
	"set the switch ports by hand, set maintenance, and set the node's network_interface to noop")

// inOwnNetwork reports whether a start of the machine outside the steps of a flow could boot a tenant's system in a network of ours.
func (w Wiring) inOwnNetwork(n *Node) bool {
	mayBeBound := w.OwnPorts || CleanUpOf(n.DriverInternalInfo).Ports
	return mayBeBound && !w.retriesAgent(n)
}

// retriesAgent reports whether a power request may start the machine in a network of ours, as operators do when its first boot has failed.
// The disk may have an earlier system, and the flow's boot device is used up, so the request sets that again. It does not for a flow that
// has yet to look at its machine: the boot device is what shows a later deployment (L6).
func (w Wiring) retriesAgent(n *Node) bool {
	p := n.Paused
	if !w.OwnPorts || p == nil || n.Check.Caution != Trusted {
		return false
	}
	return p.Verb == VerbInspect || p.Verb == VerbDeploy && p.firstBoot()
}

// KeptFromDisk reports whether a machine that asks a boot server in a network of ours must wait there. Its flow has stopped, or has yet to
// start it. So it is switched off, or taken out of that network, before anything else happens.
func (n *Node) KeptFromDisk() bool {
	f := fsm[n.ProvisionState]
	stopped := f.Failure || f.Hold || n.ProvisionState == Manageable // a failed node can be managed before its port is gone
	i := n.flowUnderWay()
	bootsRamdisk := i.pending(partAgent) || i.pending(partInstallerBoot)
	awaitsCleanUp := i == nil && (n.Intent.hasYetToRebind() || CleanUpOf(n.DriverInternalInfo).Ports) // an aborted service is active at once
	return stopped || bootsRamdisk || awaitsCleanUp
}

// cleanUpFirst makes a flow that boots no agent begin with the open clean-up of the network, because it has no other part that waits for
// the switch and removes our ports. It may start the machine, or make it available.
func (p *planner) cleanUpFirst(f *PlannedFlow) {
	c := CleanUpOf(p.n.DriverInternalInfo)
	mayBeBound := p.facts.Wiring.OwnPorts || c.Ports || c.Write != ""
	if mayBeBound && !f.Follows && !f.BootsAgent() {
		f.Steps = slices.Concat(p.drivers.hookStep(p.n, AfterFailure, stepCleanUp), f.Steps)
	}
}

// Busy reports whether the node has work that a clean-up must not disturb, or is quarantined.
func (n *Node) Busy() bool {
	return cmp.Or(n.Intent, n.Paused) != nil || n.Forgotten() || n.Quarantined != ""
}

// RepeatCleanUp is an owner's message to itself: it tries what an idle node has left open, once no earlier write can be under way.
type RepeatCleanUp struct{}

// MsgName names the message.
func (RepeatCleanUp) MsgName() string { return "RepeatCleanUp" }

func (RepeatCleanUp) apply(s *step) (Decision, error) {
	n, f := s.n, &s.env.Facts
	if n.Busy() {
		return Decision{}, nil
	}
	k := newKeeper(&s.env, s.old, n)
	k.Ports = k.Ports || f.Wiring.OwnPorts
	k.prune()
	k.store()
	due := slices.IndexFunc(n.Undo, func(u ChangeVIF) bool { return u.Args[vifInDoubt] != true })
	switch parts := f.Drivers.hookStep(n, AfterFailure, stepCleanUp); {
	case k.Write != "", !s.mayCleanUp():
	case k.needsParts() && parts != nil:
		s.begin(Intent{Verb: VerbSteps, Cleanup: true, Steps: parts})
	case due >= 0:
		undo := n.Undo[due]
		s.begin(Intent{Verb: undo.Verb, Cleanup: true, Steps: []StepSpec{{Interface: "network", Step: undo.Verb, Args: undo.Args}}})
	}
	if n.Intent == nil && !outerChanged(s.old, n) {
		return Decision{}, nil
	}
	return s.commit()
}

// mayCleanUp asks the gate whether a clean-up may begin. The machine may have left the ramdisk long ago (L6).
func (s *step) mayCleanUp() bool { return !s.env.Facts.stops(s.n, gate.Resumes, gate.CleanUp) }

// CleanUpForDeletion is an owner's message to itself before it carries out a deletion: no record will name our ports afterwards, and a later
// node would start the machine in their network (H4). It ends the stay of a paused flow too, but switches nothing.
type CleanUpForDeletion struct{}

// MsgName names the message.
func (CleanUpForDeletion) MsgName() string { return "CleanUpForDeletion" }

func (CleanUpForDeletion) apply(s *step) (Decision, error) {
	n, f := s.n, &s.env.Facts
	parts := f.Drivers.hookStep(n, AfterFailure, stepCleanUp)
	due := f.Wiring.OwnPorts || CleanUpOf(n.DriverInternalInfo).Ports
	held := n.Intent != nil || !s.mayCleanUp()
	if !due || held || parts == nil {
		return Decision{}, nil
	}
	s.history("conductor", "The machine is taken out of the agent's network, because the node is being deleted.", false)
	s.begin(Intent{Verb: VerbSteps, Cleanup: true, Steps: parts})
	return s.commit()
}
