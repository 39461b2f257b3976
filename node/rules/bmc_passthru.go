// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
)

// passthruArgs is a key whose value is sealed (L3): arguments may hold credentials.
const passthruArgs = "secret"

func (s *step) onPassthru(m node.Passthru) (node.Decision, error) {
	method, ok := s.env.Facts.Drivers.Of(s.n, "vendor").PassthruMethod(m.Method)
	if !ok {
		return s.d, node.Refuse(m.MsgName(), s.n, node.Invalid, "No handler for method %s", m.Method)
	}
	if err := s.manageable(m.MsgName(), m.Method, true); err != nil {
		return s.d, err
	}
	s.begin(node.Intent{Verb: node.VerbPassthru, Steps: []node.StepSpec{{Interface: "vendor", Step: m.Method, Args: map[string]any{passthruArgs: m.Args}}}})
	s.d.Wait = !method.Async
	return s.commit()
}

func (s *step) passthruEffect(i *node.Intent) node.Effect {
	st := i.Steps[0]
	st.Args, _ = st.Args[passthruArgs].(map[string]any)
	method, _ := s.env.Facts.Drivers.Of(s.n, "vendor").PassthruMethod(st.Step)
	return node.Effect{Kind: node.CallPassthru, Phase: i.Phase, Class: method.Class, Step: st}
}

func (s *step) passthruDone(m node.Done) (node.Decision, error) {
	if method, _ := s.env.Facts.Drivers.Of(s.n, "vendor").PassthruMethod(s.n.Intent.Steps[0].Step); method.Async {
		return s.vendorDone(m)
	}
	s.d.Reply = node.PassthruResult{Value: m.Result}
	return s.managementDone(m)
}
