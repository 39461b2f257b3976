// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/internal/belief"
	"ferrite/node/protection"
)

// This file says what doubt about the data folder holds, and how the held work goes on (L6).

const (
	doubtCause  = "the data folder may be older than the machines"
	doubtAdvice = `"ferrite doubt show" gives the evidence, and "ferrite doubt lift" ends the doubt`
	heldText    = "This work is held, because " + doubtCause + ". " + doubtAdvice + ". The work then goes on if its agent answers, and if the machine is not in use."
)

// withholds reports whether the decision asks for an effect that doubt holds. Every commit asks, so a new operation needs no code here.
func (s *step) withholds() bool {
	f := &s.env.Facts
	return f.Trust.Doubt && slices.ContainsFunc(s.d.Effects, func(e node.Effect) bool {
		_, obstacles := protection.Admit(f, s.n, e)
		return protection.HeldByDoubt(obstacles)
	})
}

// withhold takes that effect out of the decision. The flow goes on hold where its state has one; any other operation ends.
func (s *step) withhold() (node.Decision, error) {
	n, i := s.n, s.n.Intent
	s.d.Effects, s.d.Notices = nil, withoutPowerStart(s.d.Notices)
	if i.MovesState() && s.holds() {
		if err := s.holdFlow(); err != nil {
			return node.Decision{}, err
		}
		n.Check.Withheld = true
		s.noteHeld()
		return s.commit()
	}
	return s.giveUp(fmt.Sprintf("Operation %q is not continued, because %s. %s. Then check the machine, and ask again.", i.Verb, doubtCause, doubtAdvice))
}

// holdFlow puts the running flow on hold before its current part.
func (s *step) holdFlow() error {
	s.endPowerNotice()
	return s.halt(node.WaitPerson)
}

// giveUp ends the operation before its current phase, and sends nothing more for it.
func (s *step) giveUp(text string) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	s.endPowerNotice()
	switch {
	case i == nil || i.MovesState():
		return s.failFlow(node.Unsupported, "%s", text)
	case i.IsPowerAction():
		if !i.Sync && i.Target.Final() == node.PowerOff { // P8: a former owner may have sent it
			belief.Expect(&s.env, s.n, node.PowerOff)
		}
		s.powerFailed(i.Target, text)
	default:
		n.Intent = nil
		s.fail("conductor", "%s", text)
		s.d.Reply = node.Refuse(i.Verb, n, node.Conflict, "%s", text)
	}
	return s.commit()
}

// endPowerNotice ends the power change of a step if an earlier commit has announced its start.
func (s *step) endPowerNotice() {
	was, i := s.old.Intent, s.n.Intent
	if was == nil || i == nil || i.IsPowerAction() {
		return
	}
	if want := i.Switches(); want != "" && want == was.Switches() {
		s.notice(node.Notice{Action: "power_set", Status: node.Failure, ToPower: want, Node: s.snap()})
	}
}

// noteHeld says in last_error that doubt holds the flow.
func (s *step) noteHeld() {
	s.failWith(node.NoteHeld, s.n.ProvisionState.Flow().History, heldText)
	s.n.Check.Held = true
}

// endHeld takes that note back.
func (s *step) endHeld() {
	s.n.DropError(node.NoteHeld)
	s.n.Check.Held, s.n.Check.Withheld = false, false
}

// continueWithheld continues a flow that doubt has put on hold. Its caution stays, so its machine is looked at first.
func (s *step) continueWithheld() (node.Decision, error) {
	n, kind := s.n, s.n.ProvisionState.Flow().History
	s.endHeld()
	if n.Maintenance || n.Paused == nil {
		s.fail(kind, "The doubt about the data folder is lifted, but the node is in maintenance and stays on hold. Unhold or abort it.")
		return s.commit()
	}
	if err := s.startUnhold("", node.SetProvision{}); err != nil {
		return node.Decision{}, err
	}
	if err := s.goOn(); err != nil {
		return node.Decision{}, err
	}
	s.d.Effects, n.Intent.Waits = nil, ""
	s.history(kind, "The doubt about the data folder is lifted, and the work goes on.", false)
	if lacksAgent(n) {
		return s.revive("the machine was switched during the hold")
	}
	return s.repeatPhase()
}

// lacksAgent reports whether the open operation's next part is one for an agent, and none is known.
func lacksAgent(n *node.Node) bool {
	i := n.Intent
	p, open := i.CurrentPart()
	forAgent := open && p.Runs() && i.Steps[0].Agent
	return forAgent && n.DriverInternalInfo[node.AgentURLKey] == nil
}

// repeatPhase asks once more for the effect of a phase that was not begun here. A former owner may have begun a step.
func (s *step) repeatPhase() (node.Decision, error) {
	i := s.n.Intent
	e := operations[i.Verb].effect(s, i)
	announced := s.old.Intent != nil
	repeatsStep := e.Kind == node.RunStep && e.Class != node.Once
	repeatsPower := e.Kind == node.DrivePower && announced
	e.Again = repeatsStep || repeatsPower
	s.next(e)
	return s.commit()
}
