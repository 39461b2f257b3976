// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"
	"time"

	"ferrite/node"
)

// onLoginRefused notes a refusal.
func (s *step) onLoginRefused(m node.LoginRefused) (node.Decision, error) {
	if s.env.Policy.Off(s.n, "power") != "" || m.Rev != s.old.Rev || !s.keepRefusal(m.Refused) { // P3: the credentials may have changed since
		return node.Decision{}, nil
	}
	return s.commit()
}

// countLogin takes what an operation's login has shown. A change of the password does its own counting, for both passwords.
func (s *step) countLogin(m node.Done) {
	switch {
	case m.Refused != nil && isNewRefusal(s.n, m.Refused):
		s.n.Refused = m.Refused
	case m.Err == "" && m.ReadErr == "" && operations[s.n.Intent.Verb].login:
		s.n.Refused = nil
	}
}

// countChangedLogin follows a PATCH of the login. The account keeps its count, and the new login gets one try.
func (s *step) countChangedLogin(trial *node.LoginTrial) {
	count := s.n.Refused.Lifted()
	s.forgetRefusals()
	switch {
	case trial != nil:
		s.n.Refused = trial.Refused
		if trial.Refused.OfStored() {
			s.fail("conductor", "The BMC has refused the new login, which is stored all the same. Another wrong one could lock the account (refusals in a row: %d).",
				trial.Refused.Times)
		}
	case s.sameAccount():
		s.n.Refused = count
	}
}

// sameAccount reports whether a PATCH has left the BMC and the user as they were.
func (s *step) sameAccount() bool {
	drivers := s.env.Facts.Drivers
	user := drivers.Of(s.n, "power").Reach.Key("username")
	return drivers.PlaceOf(s.old) == drivers.PlaceOf(s.n) && sameValues(s.old.DriverInfo, s.n.DriverInfo, []string{user})
}

func isNewRefusal(n *node.Node, r *node.Refusal) bool {
	return n.Refused == nil || !n.Refused.At.Equal(r.At)
}

// forgetRefusals clears the count, also that of the console.
func (s *step) forgetRefusals() {
	n := s.n
	n.Refused = nil
	if n.SSH != nil {
		n.SSH = new(*n.SSH)
		n.SSH.Refused = nil
	}
}

// keepRefusal records a refusal and reports whether the record changed; nil is ignored.
func (s *step) keepRefusal(r *node.Refusal) bool {
	if r == nil || !isNewRefusal(s.old, r) {
		return false
	}
	s.n.Refused = r
	if r.OfStored() && r.Until.After(s.env.Now) {
		s.saySuspended(r)
	}
	return true
}

// saySuspended tells the operator that the readings pause after a refusal. Another last_error stays.
func (s *step) saySuspended(r *node.Refusal) {
	text := "Power readings are suspended until " + r.Until.UTC().Format(time.RFC3339) +
		", so power_state may be out of date: the BMC refused the login, and more tries " +
		"could lock the account. Correct the login in driver_info or on the BMC; a changed login and a power command are tried at once."
	if rest, said := s.n.ErrorAfter(node.NoteSuspended); said || rest == "" {
		s.n.SetError(node.NoteSuspended, text)
		s.n.AddError(rest)
	}
	s.history("monitoring", text, true)
}

// resumeReadings removes the text once the refusal is gone, also from a node whose errors the power sync leaves alone.
func (s *step) resumeReadings() {
	if rest, said := s.n.ErrorAfter(node.NoteSuspended); said && !s.n.Refused.OfStored() {
		s.n.SetError(node.NoNote, rest)
	}
}

// sameLogin reports whether two versions of a node log in to the same BMC in the same way. A change to any driver's keys ends a
// pause: the node may have had another power interface when it was refused.
func sameLogin(d node.Drivers, a, b *node.Node) bool {
	for _, s := range d {
		if !sameValues(a.DriverInfo, b.DriverInfo, s.Reach.Login) || !sameValues(a.Properties, b.Properties, s.Reach.Properties) {
			return false
		}
	}
	return a.Driver == b.Driver
}

func sameValues(a, b map[string]any, keys []string) bool {
	for _, k := range keys {
		if !reflect.DeepEqual(a[k], b[k]) {
			return false
		}
	}
	return true
}
