// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// onActivated decides what to do with what a former owner left behind, ourselves before a restart included (S3, S11, S12).
// With an open intent the decision is the claim; its effect sends nothing until every permit of the old owner has ended.
func (s *step) onActivated() (node.Decision, error) {
	trust := s.env.Facts.Trust
	switch { // L6
	case s.env.Facts.Outdated:
		s.n.NoteRestore(s.env.Now)
		return s.distrust("recovered from one conductor's log")
	case s.n.Check.Withheld && s.n.Intent == nil && !trust.Doubt:
		return s.continueWithheld()
	}
	d, err := s.takeOver()
	if err == nil && d.Node == nil && trust.Awaits(s.old) {
		return s.commit()
	}
	return d, err
}

// takeOver resumes or ends the work that the record has open.
func (s *step) takeOver() (node.Decision, error) {
	n := s.n
	if n.Intent != nil {
		if off := s.env.Policy.Refuses("Activated", n, operations[n.Intent.Verb].through...); off != nil && n.Intent.Released == nil {
			return s.forsaken(off)
		}
		return s.resume()
	}
	if n.Paused != nil {
		return s.waited(n.Paused)
	}
	// A transition without an intent: its progress is unknown (older records).
	lost := n.TargetPowerState
	n.TargetPowerState = ""
	if n.Forgotten() {
		return s.failFlow("", "The %s state can't be resumed by conductor %s: no operation is recorded for it. Moving to fail state.", n.ProvisionState, s.env.Self.Name)
	}
	if lost == "" {
		if d, err := s.wantConsole(); err != nil || d.Node != nil || !leaseOver(n) {
			return d, err
		}
		return s.commit()
	}
	s.n.PowerState = node.PowerUnknown
	belief.Expect(&s.env, s.n, lost)
	s.fail("takeover", "Pending power operation towards '%s' was aborted at the start of conductor %s: no operation is recorded for it.", lost, s.env.Self.Name)
	return s.commit()
}

// resume claims an operation under way. A phase that can be repeated or probed continues; an at-most-once phase ends with an error,
// because its outcome is lost with its owner (S12).
func (s *step) resume() (node.Decision, error) {
	n, i := s.n, s.n.Intent
	from := i.Owner
	if i.AtMostOnce() {
		return s.unknownOutcome(from)
	}
	if i.IsPowerAction() && i.Sync && s.env.Facts.Shared != "" { // S15
		s.powerFailed(i.Target, fmt.Sprintf("Failed to change power state to '%s': the power sync leaves it as it is. %s", i.Target, s.env.Facts.Shared))
		return s.commit()
	}
	n.Owner = node.Owner{Name: s.env.Self.Name, Incarnation: s.env.Self.Incarnation, Epoch: n.Owner.Epoch + 1}
	e, err := s.effectAgain()
	if err != nil {
		return node.Decision{}, err
	}
	if from.Incarnation != s.env.Self.Incarnation && node.Commands(e) {
		e.Hold = s.env.Policy.Valid + s.env.Policy.Valid/10 // S11
		e.EndsEarly = mayEndEarly(s.old)
	}
	s.history("takeover", fmt.Sprintf("operation %q, phase %q, of conductor %s continues here after a takeover or restart", i.Verb, i.Phase, from.Name), false)
	s.next(e)
	return s.commit()
}

// mayEndEarly reports whether the operation that another owner has left may end before that owner's permits have (S11). That is so if
// every command that may still arrive leaves a machine at the target as it is. A reboot does not, and a soft power-off may be a press
// of the button, which starts a machine that is off. Behind an earlier fence, the command of another operation may arrive.
func mayEndEarly(n *node.Node) bool {
	i := n.Intent
	switches := i.IsPowerAction() && (i.Target == node.PowerOn || i.Target == node.PowerOff)
	alone := !preparesPower(i) && n.Paused == nil
	return switches && alone && n.Fenced == 0
}

// effectAgain is the effect of the phase that the intent is in, with a read first wherever that is possible.
func (s *step) effectAgain() (node.Effect, error) {
	i := s.n.Intent
	op, known := operations[i.Verb]
	if !known {
		return node.Effect{}, node.Refuse("Activated", s.n, node.Internal, "intent %s has an unknown verb %q: it was written by a newer Ferrite", i.ID, i.Verb)
	}
	if startedInstaller(s.n, i) {
		// The installer may have finished and switched the machine off. A second power-on would start its disk in our network (H4).
		e := op.effect(s, i)
		return node.Effect{Kind: node.None, Phase: e.Phase, Class: e.Class}, nil
	}
	mayHaveRun := s.n.Check.Caution >= node.AfterDowntime || s.n.Fed() // a parent's reboot leaves its child off
	if mayHaveRun && s.repeatsBoot(i) {
		// The machine may have been started since, even if it is off again. That has used up its boot device, and a power-on
		// would start the system on its disk in our network (H4).
		s.endPowerNotice()
		s.backToPowerOff(i)
		return op.effect(s, i), nil
	}
	e := op.effect(s, i)
	e.Again = e.Kind == node.DrivePower || e.Kind == node.RunStep
	e.Read = e.Read || e.Kind == node.DrivePower
	return e, nil
}

// unknownOutcome closes an operation whose effect may have happened and must not happen twice.
func (s *step) unknownOutcome(from node.Owner) (node.Decision, error) {
	i := s.n.Intent
	text := fmt.Sprintf("outcome unknown: owner %s lost while %q was under way (phase %q); it is not sent again. Check the machine, then repeat the request.", from.Name, i.Verb, i.Phase)
	if i.IsPowerAction() {
		s.powerChanged(node.Done{}) // it may have been sent
		s.powerFailed(i.Target, fmt.Sprintf("Failed to change power state to '%s' by '%s': %s", i.Target.Final(), i.Target, text))
		s.d.History[len(s.d.History)-1].EventType = "takeover" // spec takeover.md section 5: the takeover is the cause
		return s.commit()
	}
	if want := i.Switches(); want != "" { // a reset under disable_power_off, whose power_set.start needs an end
		s.notice(node.Notice{Action: "power_set", Status: node.Failure, ToPower: want, Node: s.snap()})
	}
	if i.MovesState() {
		if len(i.Steps) > 0 && s.holds() {
			return s.askAbout(i.Steps[0], "conductor "+from.Name+" was lost while it was under way")
		}
		return s.failFlow("", "%s", text)
	}
	s.n.Intent = nil
	s.fail("takeover", "%s", text)
	return s.commit()
}
