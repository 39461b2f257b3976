// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/internal/belief"
	"ferrite/node/protection"
)

// This file takes a machine that is kept off to that state, and back (P15). The gate stops its starts.

const outdatedKeepOff = `The record may be older than a "ferrite node power restore", so the power is not cut. Repeat "ferrite node power off NODE --keep-off REASON", or restore the machine.`

// onKeepOff needs no lock, and no protection refuses it.
func (s *step) onKeepOff(m node.KeepOff) (node.Decision, error) {
	n := s.n
	if n.KeptOff == nil {
		n.KeptOff = beforeStop(n)
	}
	k := n.KeptOff
	k.Reason, k.By, k.Request, k.Asked = m.Reason, s.env.Meta.By, s.env.Meta.RequestID, s.env.Now.UTC()
	k.Stage, k.WaitsFor, k.Outdated = node.OffDue, "", false
	k.Grace, k.BreaksUpdate = 0, m.BreaksUpdate
	if m.Soft {
		k.Grace = cmp.Or(m.ForceAfter, s.env.Policy.SoftTimeout)
	}
	s.history("conductor", fmt.Sprintf("The machine is kept off by %s. The reason is %q.", by(k.By), k.Reason), false)
	if s.overrulesShutdown(k.Grace) && s.whyNotOff() == "" {
		s.dropPowerAction("the machine is kept off")
	}
	return s.commit()
}

// beforeStop notes whether a machine is meant to run. A child's power-off may be due to the stop of its parent.
func beforeStop(n *node.Node) *node.KeptOff {
	asked := cmp.Or(n.TargetPowerState, n.WantedPower)
	switch {
	case asked == node.PowerOn:
		return &node.KeptOff{Ran: true, RanIsFinal: true}
	case asked == node.PowerOff && !n.Fed(), n.Standby != nil: // a start would not bring a waiting agent back
		return &node.KeptOff{RanIsFinal: true}
	default:
		return &node.KeptOff{Ran: n.PowerState == node.PowerOn}
	}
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
	if !k.Pending() || n.TargetPowerState == node.PowerOff || !s.maySwitchOff() {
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
		return betweenPhases || n.Intent.MovesState() && switchesOff(n.Intent)
	}
	if n.Intent == nil {
		if s.env.Meta.RequestID == "" {
			s.env.Meta = node.Meta{By: k.By, RequestID: k.Request}
		}
		s.openPowerOff(k.Grace)
	}
	return false
}

// reviewKeptOff adds what follows from the other changes of a commit.
func (s *step) reviewKeptOff() {
	n, old, k := s.n, s.old, s.n.KeptOff
	if old.WorksOnMachine() && hasFailed(n) {
		k.Interrupted, k.Ran, k.RanIsFinal = true, false, true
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
		return true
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

// yieldsToStop reports whether a node is kept off, and has a flow that needs its machine. A teardown switches that off by itself.
func yieldsToStop(n *node.Node) bool {
	goesOn := node.FlowOfState[n.ProvisionState] != nil && n.ProvisionState != node.Deleting
	return n.KeptOff != nil && goesOn && n.WorksOnMachine()
}

// interruptFlow ends such a flow, without the effect that it was about to have.
func (s *step) interruptFlow() (node.Decision, error) {
	n := s.n
	s.d.Effects, s.d.Notices = nil, withoutPowerStart(s.d.Notices)
	if done, answered := s.msg.(node.Done); !answered || done.NotBegun { // otherwise the phase has reported its end
		s.endPowerNotice()
	}
	why := fmt.Sprintf("because an operator keeps the machine off (%q)", n.KeptOff.Reason)
	if _, mayFail := node.Next(n.ProvisionState, "fail"); mayFail {
		return s.failFlow(node.Unsupported, "%s was interrupted, %s.", n.ProvisionState.Flow().Title, why)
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
		k.Ran = true
	case m.Already && !switchedByOthers:
		k.Ran = false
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

// watchKeptOff takes a reading of a machine in maintenance, which is read only because it is kept off. It reports a change.
func (s *step) watchKeptOff(m node.SyncSample) bool {
	if m.State == node.PowerOn || m.State == node.PowerOff {
		s.n.PowerState = m.State
	}
	return s.n.PowerState != s.old.PowerState || s.n.Refused != s.old.Refused
}

func (s *step) onRestorePower(m node.RestorePower) (node.Decision, error) {
	n, f := s.n, &s.env.Facts
	k := n.KeptOff
	if k == nil {
		return node.Decision{}, nil
	}
	if !m.Asked.IsZero() && k.Asked.After(m.Asked) {
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.Conflict,
			`The machine stays off, because it was stopped again after this restore began (%q). To end that stop, repeat the restore.`, k.Reason)
	}
	starts, skipped := n.AfterRestore()
	n.KeptOff = nil
	n.DropError(node.NoteLeftOff)
	n.DropError(node.NoteNotRestored)
	s.history("conductor", fmt.Sprintf("The machine is no longer kept off, by request of %s.", by(s.env.Meta.By)), false)

	_, obstacles := protection.Check(f, n, gate.Starts, gate.Operator)
	ofParent := func(p protection.Protection) bool { return p.Kind == gate.KeptOff && p.Via == gate.Parent }
	switch {
	case !starts:
	case slices.ContainsFunc(obstacles, ofParent):
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.Conflict, "The machine has its power from a parent that is kept off. Restore that first.").
			WithCode(errcode.KeptOff)
	case len(obstacles) > 0:
		skipped = "The machine ran, but is not started. " + protection.Describe(n, obstacles) + ` Then run "ferrite node power on NODE".`
	default:
		return s.startAgain(m.MsgName())
	}

	if skipped != "" {
		n.SetError(node.NoteLeftOff, skipped)
	}
	if k.Ran && n.Fault == node.FaultPower { // it is listed as having stayed off when its BMC is back (P11)
		belief.RanBeforeStop(n)
	}
	return s.commit()
}

// startAgain begins the power-on of a restore. A power-off that is still under way ends for it.
func (s *step) startAgain(op string) (node.Decision, error) {
	n := s.n
	if n.TargetPowerState == node.PowerOff && switchesOff(n.Intent) {
		s.dropPowerAction("the machine is restored")
	} else if err := s.locked(op); err != nil {
		return node.Decision{}, err
	}
	if why := s.env.Facts.PowerInvalid; why != "" {
		s.failWith(node.NoteNotRestored, "conductor", why)
		belief.RanBeforeStop(n)
		return s.commit()
	}
	s.openPower(node.PowerOn, 0, false)
	n.Intent.Restores = true
	return s.commit()
}
