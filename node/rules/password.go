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

// onSetBMCPassword opens the change. The intent has the password as the argument of a step, because the store seals those (L3).
func (s *step) onSetBMCPassword(m node.SetBMCPassword) (node.Decision, error) {
	n := s.n
	if n.ChangesPassword() && wantedPassword(n.Intent) == m { // a repeated command joins it
		return node.Decision{}, nil
	}
	if err := s.mayChangePassword(m.MsgName()); err != nil {
		return node.Decision{}, err
	}
	state := rotation.State{Refused: n.Refused}
	state.Again = n.DriverInternalInfo[node.PasswordChangeKey] != nil
	if state.Begin(s.env.Now, s.storedPassword(n) == m.Password) == rotation.Spent {
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.Conflict, "The BMC has refused or left unanswered two logins. %s", tryLater(&state))
	}

	n.LastError = ""
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.PasswordChangeKey, node.PasswordChanging)
	args := map[string]any{"password": m.Password, "key": m.Key}
	i := node.Intent{Verb: node.VerbPassword, Steps: []node.StepSpec{{Interface: "management", Step: node.VerbPassword, Args: args}}}
	s.planStep(&i)
	s.open(i, s.enterRotation(&i, state))
	return s.commit()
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

// passwordField returns the key of driver_info that has a node's password.
func (s *step) passwordField(n *node.Node) string {
	return s.env.Facts.Drivers.Of(n, "power").Reach.Key("password")
}

// storedPassword also takes a number, as which a client may have written it.
func (s *step) storedPassword(n *node.Node) string {
	if value := n.DriverInfo[s.passwordField(n)]; value != nil {
		return fmt.Sprint(value)
	}
	return ""
}

func (s *step) rotationOf(i *node.Intent) rotation.State {
	return rotation.State{PasswordChange: *i.Change, Phase: i.Phase, Refused: s.n.Refused}
}

// enterRotation records a state, and returns the effect of its action.
func (s *step) enterRotation(i *node.Intent, state rotation.State) node.Effect {
	i.Change, s.n.Refused = &state.PasswordChange, state.Refused

	e := node.Effect{Kind: node.TryPassword, Phase: state.Phase, Class: node.Repeat}
	password := wantedPassword(i).Password
	switch {
	case state.Action == rotation.Pause:
		// These 15 s outlast an iLO's delay after a refused login, and the permits of a former owner (S11).
		e.Kind, e.Hold = node.HoldOff, s.env.Policy.Valid*3/2
		return e
	case state.Action == rotation.Change:
		e.Kind = node.SendPassword
	case state.Phase != rotation.Prove:
		password = s.storedPassword(s.n)
	}
	e.Step.Args = map[string]any{"password": password}
	return e
}

// resumePassword is the effect after a takeover.
func (s *step) resumePassword(i *node.Intent) node.Effect {
	state := s.rotationOf(i)
	state.Resume()
	return s.enterRotation(i, state)
}

func (s *step) passwordDone(m node.Done) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	state := s.rotationOf(i)
	verdict := state.After(s.env.Now, answerOf(m), m.Err)
	if verdict == rotation.GoOn {
		s.next(s.enterRotation(i, state))
		return s.commit()
	}

	n.Intent, n.Refused = nil, state.Refused
	if verdict == rotation.Proven {
		s.storePassword(wantedPassword(i))
		return s.commit()
	}
	outcome, text := passwordFailure(&state, verdict)
	if cause := cmp.Or(m.ReadErr, m.Err, state.No); cause != "" {
		text += node.DetailsMark + cause
	}
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.PasswordChangeKey, outcome)
	s.fail("conductor", "%s", text)
	return s.commit()
}

func answerOf(m node.Done) rotation.Answer {
	switch {
	case m.LoginRefused:
		return rotation.Refused
	case m.ReadErr != "" && m.Unknown:
		return rotation.Unanswered
	case m.ReadErr != "":
		return rotation.Unsent
	case m.Unknown:
		return rotation.Unknown
	case m.Err != "":
		return rotation.No
	default:
		return rotation.Accepted
	}
}

// passwordFailure returns the value of PasswordChangeKey and the error, without a full stop.
func passwordFailure(state *rotation.State, verdict rotation.Verdict) (outcome, text string) {
	switch {
	case verdict == rotation.Declined:
		return node.PasswordFailed, "The BMC has not taken the new password; the old one still works"
	case verdict == rotation.Ignored:
		return node.PasswordFailed, "The BMC has not applied the new password within five minutes; the old one still works. Repeat the command"
	case verdict == rotation.Spent && state.Sent:
		return node.PasswordUnproven, "The BMC has accepted neither the new nor the old password after the change. " + tryLater(state)
	case verdict == rotation.Spent:
		return node.PasswordFailed, "The BMC has refused or left unanswered two logins, and no change was sent. " + tryLater(state)
	case state.Sent:
		return node.PasswordUnproven, "The BMC takes no login since the change, so it may have either password. Repeat the command when it answers"
	default:
		return node.PasswordFailed, "The BMC could not be asked, and no change was sent. Repeat the command when it answers"
	}
}

// tryLater rounds up to a minute, so that the nodes of one command share their error.
func tryLater(state *rotation.State) string {
	at := state.NextTry().Truncate(time.Minute).Add(time.Minute)
	return "Another refusal could lock the account, so repeat the command after " + at.UTC().Format(time.RFC3339) +
		`. If the BMC has another password than the stored one, store it with "ferrite node set"`
}

// storePassword follows the proof. A repeated command leaves the time of the first.
func (s *step) storePassword(m node.SetBMCPassword) {
	n := s.n
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.PasswordChangeKey)
	if s.storedPassword(n) == m.Password && n.PasswordKey() == m.Key {
		return
	}

	for _, field := range s.fieldsOfAccount() {
		n.DriverInfo = node.With(n.DriverInfo, field, m.Password)
	}
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.PasswordKeyKey, m.Key)
	n.DriverInternalInfo[node.PasswordSetAtKey] = s.env.Now.UTC().Format(time.RFC3339)
	s.forgetRefusals()
	s.remark(fmt.Sprintf("The BMC has accepted its password from key %s. The node's name was %q.", m.Key, n.Name))
}

// fieldsOfAccount returns the keys of driver_info with the account's password. A Redfish node may repeat its login for a console over
// IPMI, whose tries with the old password would lock the account.
func (s *step) fieldsOfAccount() []string {
	info, own := s.n.DriverInfo, s.env.Facts.Drivers.Of(s.n, "power").Reach
	fields := []string{own.Key("password")}
	for _, other := range s.env.Facts.Drivers {
		repeats := func(part string) bool {
			value := info[other.Reach.Key(part)]
			return value != nil && fmt.Sprint(value) == fmt.Sprint(info[own.Key(part)])
		}
		if repeats("username") && repeats("password") {
			fields = append(fields, other.Reach.Key("password"))
		}
	}
	return fields
}

// forgetPasswordKey follows a PATCH.
func (s *step) forgetPasswordKey() {
	if s.storedPassword(s.old) != s.storedPassword(s.n) {
		s.n.DriverInternalInfo = node.Without(s.n.DriverInternalInfo, node.PasswordKeyKey, node.PasswordSetAtKey, node.PasswordChangeKey)
	}
}

// settlePasswordChange tells clients of an end that has come from elsewhere, such as a forced release.
func (s *step) settlePasswordChange() {
	if n := s.n; n.Intent == nil && n.DriverInternalInfo[node.PasswordChangeKey] == node.PasswordChanging {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.PasswordChangeKey, node.PasswordFailed)
	}
}
