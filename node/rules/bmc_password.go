// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/internal/rotation"
)

// Package rotation decides how a BMC's password is changed. This file carries its verdicts out (S26).

// How long a silent BMC is asked again: while nothing is at stake, and after a request has sent the change.
const (
	passwordPatience     = time.Minute
	sentPasswordPatience = 5 * time.Minute
)

func (s *step) onSetBMCPassword(m node.SetBMCPassword) (node.Decision, error) {
	n := s.n
	if n.ChangesPassword() && wantedPassword(n.Intent) == m { // a repeated command joins it
		return node.Decision{}, nil
	}
	if err := s.mayChangePassword(m.MsgName()); err != nil {
		return node.Decision{}, err
	}

	n.Refused = n.AccountRefusals(s.env.Now)
	if !s.openPassword(m, node.PasswordChange{}) {
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.Conflict, "The BMC has refused two logins. %s", tryLater(n.Refused))
	}
	return s.commit()
}

// onProvePassword tries the password that a failed change has kept.
func (s *step) onProvePassword(m node.ProvePassword) (node.Decision, error) {
	n := s.n
	due := n.TriesKeptPassword() && s.locked(m.MsgName()) == nil
	if !due || !s.openPassword(n.KeptPassword(), node.PasswordChange{Sent: true}) {
		return node.Decision{}, nil
	}
	return s.commit()
}

// openPassword opens the operation, unless the count is spent. The intent has the password as the argument of a step, because the
// store seals those (L3).
func (s *step) openPassword(m node.SetBMCPassword, from node.PasswordChange) bool {
	args := map[string]any{"password": m.Password, "key": m.Key}
	i := node.Intent{Verb: node.VerbPassword, Change: &from, Steps: []node.StepSpec{{Interface: "management", Step: node.VerbPassword, Args: args}}}
	state := s.rotationOf(&i)
	if state.Begin(s.env.Now) == rotation.Spent {
		return false
	}

	s.n.LastError = ""
	s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.PasswordChangeKey, node.PasswordChanging)
	s.planStep(&i)
	s.open(i, s.enterRotation(&i, state))
	return true
}

func (s *step) mayChangePassword(op string) error {
	n, x := s.n, &s.env.Facts
	if !x.ChangesPasswords {
		return node.Refuse(op, n, node.Unsupported, "Driver %s cannot change the password of a BMC. Change it there, and store it with \"ferrite node set\".", n.Driver)
	}
	if err := s.locked(op); err != nil {
		return err
	}

	pollsBMC := n.Paused != nil && n.Paused.Waits == node.WaitTask && !n.Paused.InBand()
	switch {
	case x.PowerInvalid != "":
		return node.Refuse(op, n, node.Invalid, "%s", x.PowerInvalid)
	case x.AtSameHost != nil:
		return node.Refuse(op, n, node.Conflict, "The BMC's host also serves %s, whose logins with the old password could lock the account. "+
			"Change the password on the BMC, and store it in each node with \"ferrite node set\".", n.Mention(x.AtSameHost))
	case pollsBMC:
		return node.Refuse(op, n, node.Conflict, "Node %s waits for a task of its BMC. Try again when that has ended.", n.UUID).WithCode(errcode.Busy)
	default:
		return nil
	}
}

func wantedPassword(i *node.Intent) node.SetBMCPassword {
	args := i.Steps[0].Args
	return node.SetBMCPassword{Password: node.Text(args["password"]), Key: node.Text(args["key"])}
}

// passwordToProve is the one that an earlier change has left unproven, until this operation sends its own.
func (s *step) passwordToProve(i *node.Intent) node.SetBMCPassword {
	if i.Change.Sent {
		return wantedPassword(i)
	}
	return cmp.Or(s.n.KeptPassword(), wantedPassword(i))
}

func (s *step) rotationOf(i *node.Intent) rotation.State {
	stored := s.storedPassword(s.n)
	return rotation.State{
		PasswordChange: *i.Change, Phase: i.Phase, Refused: s.n.Refused,
		StoresNew: wantedPassword(i).Password == stored, HasOther: s.passwordToProve(i).Password != stored,
	}
}

// enterRotation records a state, and returns the effect of its action.
func (s *step) enterRotation(i *node.Intent, state rotation.State) node.Effect {
	i.Change, s.n.Refused = &state.PasswordChange, state.Refused

	e := node.Effect{Kind: node.TryPassword, Phase: state.Phase, Class: node.Repeat}
	password := s.passwordToProve(i).Password
	switch {
	case state.Action == rotation.Pause:
		// These 15 s outlast an iLO's delay after a refused login, and the permits of a former owner (S11).
		e.Kind, e.Hold = node.HoldOff, s.env.Policy.Valid*3/2
		return e
	case state.Action == rotation.Change:
		e.Kind = node.SendPassword
		s.keepPassword(wantedPassword(i))
	case state.Phase == rotation.Prove:
		e.Twins = s.twinsAtSameHost()
	default:
		password = s.storedPassword(s.n)
	}
	e.Step.Args = map[string]any{"password": password}
	return e
}

// resumePassword is the effect after a takeover.
func (s *step) resumePassword(i *node.Intent) node.Effect {
	state := s.rotationOf(i)
	state.Resume(s.env.Now)
	return s.enterRotation(i, state)
}

func (s *step) passwordDone(m node.Done) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	state := s.rotationOf(i)
	verdict := state.After(s.passwordOutcome(m))
	if why := s.foreignMachine(); why != "" && state.Sent && !i.Change.Sent {
		n.Refused = state.Refused
		return s.passwordFailed(node.PasswordFailed, "No password was changed. "+why)
	}
	if verdict == rotation.Proven || verdict == rotation.Expired {
		verdict = s.settlePassword(&state, verdict, m.Twins)
	}
	if verdict == rotation.GoOn {
		s.next(s.enterRotation(i, state))
		return s.commit()
	}

	n.Refused = state.Refused
	switch {
	case verdict == rotation.Proven:
		n.Intent = nil
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.PasswordChangeKey)
		return s.commit()
	case verdict == rotation.Declined:
		s.dropKeptPassword()
	case verdict == rotation.Unreachable && !i.Asked(): // the power sync finds out when the BMC is back
		n.Refused = n.Refused.Lifted()
	}
	outcome, text := passwordFailure(&state, verdict)
	if cause := cmp.Or(m.ReadErr, m.Err, state.No); cause != "" {
		text += node.DetailsMark + cause
	}
	return s.passwordFailed(outcome, text)
}

// foreignMachine says why the BMC's password may be another node's; "" = it is not.
func (s *step) foreignMachine() string {
	n, f := s.n, &s.env.Facts
	if other := n.OtherMachine(); other != nil {
		return other.Note
	}
	own := f.Drivers.Distinctive(n, n.Machine.Copy().Identity, f.Holders)
	for _, holder := range f.Holders {
		if theirs := holder.Machine.Copy(); n.Trusts(holder) && theirs.Shares(own) && !theirs.Conflicts(n.Machine.Copy().Identity) {
			return fmt.Sprintf("The machine at this address is also on record for %s. Correct the address of one of them, or delete it", n.Mention(holder))
		}
	}
	return ""
}

// settlePassword stores the password that the BMC has turned out to have. If that is an earlier change's, the wanted one is sent next.
func (s *step) settlePassword(state *rotation.State, verdict rotation.Verdict, twins []string) rotation.Verdict {
	i := s.n.Intent
	found := wantedPassword(i)
	if state.Phase == rotation.Prove {
		found = s.passwordToProve(i)
	}
	s.storePassword(found, twins)
	if found.Password == wantedPassword(i).Password {
		return verdict
	}

	*state = s.rotationOf(i)
	return state.Begin(s.env.Now)
}

func (s *step) passwordFailed(outcome, text string) (node.Decision, error) {
	s.n.Intent = nil
	s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.PasswordChangeKey, outcome)
	s.fail("conductor", "%s", text)
	return s.commit()
}

func (s *step) passwordOutcome(m node.Done) rotation.Outcome {
	i, patience := s.n.Intent, passwordPatience
	if i.Change.Sent && i.Asked() {
		patience = sentPasswordPatience
	}
	return rotation.Outcome{Answer: answerOf(m), Why: m.Err, Now: s.env.Now, Late: s.env.Now.Sub(i.Since) >= patience}
}

func answerOf(m node.Done) rotation.Answer {
	switch {
	case m.LoginRefused:
		return rotation.Refused
	case m.Demanded:
		return rotation.Demanded
	case m.ReadErr != "" && m.Lasting:
		return rotation.Failed
	case m.ReadErr != "":
		return rotation.Silent
	case m.Unknown:
		return rotation.Unknown
	case m.Err != "":
		return rotation.No
	default:
		return rotation.Accepted
	}
}

// PasswordMayYield reports whether a change only waits for its BMC to apply it, and can end without losing the new password.
func PasswordMayYield(n *node.Node) bool {
	if !n.ChangesPassword() || n.KeptPassword().Password == "" {
		return false
	}
	return n.Intent.Phase == rotation.Wait && n.Intent.Change.Action == rotation.Pause && n.Fenced == 0
}

func (s *step) onYieldPassword() (node.Decision, error) {
	if !PasswordMayYield(s.n) {
		return node.Decision{}, nil
	}
	s.history("conductor", "A power-off has ended the wait for the BMC's new password. Repeat that command.", true)
	s.n.Intent = nil
	return s.commit()
}

// settlePasswordChange tells clients of an end that has come from elsewhere, such as a forced release.
func (s *step) settlePasswordChange() {
	if n := s.n; n.Intent == nil && n.DriverInternalInfo[node.PasswordChangeKey] == node.PasswordChanging {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.PasswordChangeKey, node.PasswordFailed)
	}
}
