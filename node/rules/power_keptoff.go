// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/internal/belief"
	"ferrite/node/protection"
)

// This file takes a machine that is kept off to that state (P15). The gate stops its starts.

const outdatedKeepOff = `The record may be older than a "ferrite node power restore", so the power is not cut. Repeat "ferrite node power off NODE --keep-off REASON", or restore the machine.`

// onKeepOff needs no lock, and no protection refuses it.
func (s *step) onKeepOff(m node.KeepOff) (node.Decision, error) {
	n, meta := s.n, s.env.Meta
	if err := n.AddStop(node.Hold{Reason: m.Reason, Author: meta.By, Since: s.env.Now.UTC()}); err != nil {
		return node.Decision{}, err
	}
	k := n.KeptOff
	if s.old.KeptOff == nil {
		noteRunning(n)
	}
	k.Request, k.Stage, k.WaitsFor, k.Outdated = meta.RequestID, node.OffDue, "", false
	k.Grace, k.BreaksUpdate = 0, m.BreaksUpdate
	if m.Soft && !startsFromOff(n) {
		k.Grace = cmp.Or(m.ForceAfter, s.env.Policy.SoftTimeout)
	}
	s.history("conductor", fmt.Sprintf("The machine is kept off by %s. The reason is %q.", by(meta.By), m.Reason), false)

	const why = "the machine is kept off"
	switch i := n.Intent; {
	case n.Quarantined != "": // no command reaches it otherwise (S13)
		s.takeByForce()
	case i == nil || i.Released != nil:
	case awaitsShutdown(i) && i.Target.Final() == node.PowerOff:
		if s.overrulesShutdown(k.Grace) && s.whyNotOff() == "" {
			s.dropPowerAction(why)
		}
	case i.IsPowerAction() && !preparesPower(i) && i.Target.Final() == node.PowerOn: // its driver would go on sending it
		s.unsettled(node.Done{State: n.PowerState, Unknown: true})
		s.dropPowerAction(why)
	case i.Verb == node.VerbSteps && i.Switches() == node.PowerOn:
		return s.endedBy("conductor", "The machine was not started, because it is kept off.")
	}
	return s.commit()
}

// noteRunning notes at the first stop whether a machine is meant to run. A child's power-off may be due to the stop of its parent.
func noteRunning(n *node.Node) {
	ran, isFinal := n.PowerState == node.PowerOn, true
	switch asked := cmp.Or(n.TargetPowerState, n.WantedPower); {
	case asked == node.PowerOn:
		ran = true
	case asked == node.PowerOff && !n.Fed(), n.ProvisionState == node.Deleting:
		ran = false
	case n.Standby != nil: // a start would not bring a waiting agent back
		ran = false
	default:
		isFinal = false
	}
	belief.RanBeforeStop(n, ran)
	n.KeptOff.RanIsFinal, n.KeptOff.Interrupted = isFinal, n.InterruptedByStop()
}

// startsFromOff reports whether the open operation is starting a machine that was off, and so has no system to shut down.
func startsFromOff(n *node.Node) bool {
	return switchesTo(n.Intent) == node.PowerOn && (n.PowerState == node.PowerOff || n.Intent.Target.IsReboot())
}

func (s *step) onRepeatOff() (node.Decision, error) {
	if !s.n.KeptOff.Pending() || s.n.Intent != nil {
		return node.Decision{}, nil
	}
	d, err := s.commit()
	if err == nil && s.n.Intent == nil && *s.n.KeptOff == *s.old.KeptOff {
		return node.Decision{}, nil
	}
	return d, err
}

// pursueOff runs in every commit of a node that is kept off. It begins the power-off if that is due and allowed, or reports
// that a flow must be interrupted first.
func (s *step) pursueOff() (interrupts bool) {
	n, k := s.n, s.n.KeptOff
	s.reviewKeptOff()
	beingReleased := n.Intent != nil && n.Intent.Released != nil
	waits := n.TargetPowerState == node.PowerOff || beingReleased
	if !k.Pending() || waits || !s.maySwitchOff() {
		return false
	}
	if why := s.whyNotOff(); why != "" {
		k.Stage, k.WaitsFor = node.OffWaits, why
		return false
	}
	if k.Stage == node.OffWaits {
		k.Stage, k.WaitsFor = node.OffDue, ""
	}

	if yieldsToStop(n) { // otherwise the outcome of its phase comes here again
		betweenPhases := n.Intent == nil || len(s.d.Effects) > 0
		return betweenPhases || n.Intent.MovesState() && (n.Intent.Switches() != "" || n.Intent.AwaitsReading())
	}
	if n.Intent == nil {
		if s.env.Meta.RequestID == "" {
			stops := n.Stops()
			s.env.Meta = node.Meta{By: stops[len(stops)-1].Author, RequestID: k.Request}
		}
		k.Request = ""
		s.openPowerOff(k.Grace)
	}
	return false
}

// reviewKeptOff adds what follows from the other changes of a commit.
func (s *step) reviewKeptOff() {
	n, old, k := s.n, s.old, s.n.KeptOff
	if old.WorksOnMachine() && hasFailed(n) {
		belief.RanBeforeStop(n, n.WantedPower != node.PowerOff)
		k.Interrupted, k.RanIsFinal = true, true
		if !n.InUse() { // at most a ramdisk runs
			k.Grace = 0
		}
	}
	if k.Stage == node.OffDone && n.PowerState == node.PowerOn {
		k.Stage = node.OffDue
	}

	_, asked := s.msg.(node.KeepOff)
	seenOff := old.Unread && !n.Unread && n.PowerState == node.PowerOff
	predatesDoubt := old.Rev < s.env.Facts.Trust.Doubted && !asked
	k.Outdated = k.Outdated || predatesDoubt
	switch {
	case !k.Outdated:
	case seenOff:
		k.Stage, k.WaitsFor, k.Outdated = node.OffDone, "", false
	case k.Stage != node.OffDone:
		k.Stage, k.WaitsFor = node.OffWaits, outdatedKeepOff
	}
}

// maySwitchOff reports whether the step's message may lead to the power-off. After any other, RepeatOff does.
func (s *step) maySwitchOff() bool {
	switch s.msg.(type) {
	case node.KeepOff, node.RepeatOff:
		return s.old.Quarantined == "" // the drivers have given no facts about such a node
	case node.Done, node.TaskSeen, node.SyncSample, node.RecoverySample:
		released := s.old.Intent != nil && s.old.Intent.Released != nil // S13
		return !released && s.n.KeptOff.Stage != node.OffFailed
	default:
		return false
	}
}

// whyNotOff says what the power-off must wait for; "" = nothing.
func (s *step) whyNotOff() string {
	n, f := s.n, &s.env.Facts
	_, obstacles := protection.Check(f, n, gate.SwitchesOff, gate.Operator)
	obstacles = protection.Unaccepted(node.KeepOff{BreaksUpdate: n.KeptOff.BreaksUpdate}, obstacles)
	switch {
	case len(obstacles) > 0:
		return protection.Describe(n, obstacles)
	case yieldsToStop(n) && s.agentMayFlash(n.FlowUnderWay()):
		return "The agent runs a step that must not be interrupted, and may write firmware."
	default:
		return f.PowerInvalid
	}
}

func (s *step) agentMayFlash(i *node.Intent) bool {
	if len(i.Steps) == 0 {
		return false
	}
	st := i.Steps[0]
	return st.Agent && st.Kept && s.env.Policy.StepActs(s.env.Facts.Drivers, s.n, st, true).Has(gate.Flashes)
}

// yieldsToStop reports whether a node is kept off, and has a flow that needs its machine or waits for a reading. A teardown switches the
// machine off by itself.
func yieldsToStop(n *node.Node) bool {
	goesOn := node.FlowOfState[n.ProvisionState] != nil && n.ProvisionState != node.Deleting
	return n.KeptOff != nil && goesOn && (n.WorksOnMachine() || n.Intent.AwaitsReading())
}

// interruptFlow ends such a flow, without the effect that it was about to have.
func (s *step) interruptFlow() (node.Decision, error) {
	n := s.n
	s.d.Effects, s.d.Notices = nil, withoutPowerStart(s.d.Notices)
	if done, answered := s.msg.(node.Done); !answered || done.NotBegun { // otherwise the phase has reported its end
		s.endPowerNotice()
	}
	if n.Intent != nil && n.Intent.IsPowerAction() { // it has prepared a start while the flow was waiting
		s.dropPowerAction("the machine is kept off")
	}
	why := fmt.Sprintf("because an operator keeps the machine off (%q)", n.StopReason())
	if _, mayFail := node.Next(n.ProvisionState, "fail"); mayFail {
		return s.failFlow(node.Unsupported, "%s was interrupted, %s.", cmp.Or(n.ProvisionState.Flow().Title, "Verification"), why)
	}
	if err := s.abort(n.Paused, "on hold, "+why); err != nil {
		return node.Decision{}, err
	}
	return s.commit()
}

// noteOffOutcome takes the outcome of any power-off of a machine that is kept off.
func (s *step) noteOffOutcome(m node.Done) {
	n, i, k := s.n, s.n.Intent, s.n.KeptOff
	if k == nil || i.Target.Final() != node.PowerOff {
		return
	}
	succeeded := cmp.Or(m.ReadErr, m.Err) == ""
	switchedByOthers := i.Count > 1 || n.Fed() // a former owner or a parent may have been quicker
	switch {
	case k.RanIsFinal:
	case m.Taken, succeeded && !m.Already:
		belief.RanBeforeStop(n, true)
	case m.Already && !switchedByOthers && !n.InUse(): // one in use has tripped, and the power sync would have started it
		belief.RanBeforeStop(n, false)
	}
	k.RanIsFinal = true

	switch {
	case succeeded:
		if k.Stage == node.OffFailed && !hasFailed(n) {
			n.LastError = ""
		}
		k.Stage, k.WaitsFor = node.OffDone, ""
		k.Grace, k.BreaksUpdate = 0, false
	case !i.Forces:
		k.Stage, k.WaitsFor = node.OffFailed, ""
	case m.Taken:
		k.Grace = 0
	}
}

// watchKeptOff takes a reading of a machine that is read only because it is kept off. It reports a change.
func (s *step) watchKeptOff(m node.SyncSample) bool {
	if m.State == node.PowerOn || m.State == node.PowerOff {
		s.n.PowerState = m.State
	}
	return s.n.PowerState != s.old.PowerState || s.n.Refused != s.old.Refused
}

// noteLastWord runs for a power-off that is accepted during a stop. That of a parent's own stop means nothing for its child.
func (s *step) noteLastWord(m node.SetPower) {
	if s.n.KeptOff == nil || m.Target.Final() != node.PowerOff {
		return
	}
	if kin := s.env.Facts.Kin; kin != nil && m.For != "" && kin.Parent(s.n).ReturnsAfterStop() {
		return
	}
	belief.OffDuringStop(s.n)
}

// noteRefusedTeardown returns what to commit with the refusal of a teardown that only a stop is in the way of. Its client may go on as if
// the instance were gone, as Nova does, so the restore must not start it.
func (s *step) noteRefusedTeardown(obstacles []protection.Protection) node.Decision {
	m, _ := s.msg.(node.SetProvision)
	onlyStop := len(obstacles) == 1 && hasOwn(obstacles, []gate.Kind{gate.KeptOff})
	if !onlyStop || m.Event() != "delete" {
		return node.Decision{}
	}
	if s.old.WantedPower != node.PowerOn && s.old.KeptOff.RanIsFinal { // as after a repeat
		return node.Decision{}
	}
	noted := &step{env: s.env, old: s.old, n: s.old.Clone(), msg: s.msg}
	belief.OffDuringStop(noted.n)
	noted.history("conductor", fmt.Sprintf("A teardown by %s was refused, so the machine stays off after the stop.", by(s.env.Meta.By)), false)
	d, _ := noted.commit() // only an interrupted flow can fail it, and this message interrupts none
	return d
}
