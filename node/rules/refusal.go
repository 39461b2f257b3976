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

// letIn clears a refusal after a successful command that required a login.
func (s *step) letIn(m node.Done) {
	if m.Err == "" && m.ReadErr == "" && operations[s.n.Intent.Verb].login {
		s.n.Refused = nil
	}
}

// forgetRefusals follows a change of the login.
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
	if r == nil {
		return false
	}
	if known := s.old.Refused; known != nil && known.At.Equal(r.At) {
		return false
	}
	s.n.Refused = r
	if r.Until.After(s.env.Now) {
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
	if rest, said := s.n.ErrorAfter(node.NoteSuspended); said && s.n.Refused == nil {
		s.n.SetError(node.NoNote, rest)
	}
}

// sameLogin reports whether two versions of a node log in to the same BMC in the same way. A change to any driver's keys voids a
// refusal: the node may have had another power interface when it was refused.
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
