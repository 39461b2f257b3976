// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/node/gate"
)

// VerbPassthru is the verb of a vendor method that a driver defines, and CallPassthru its effect, with method and arguments in Step.
const (
	VerbPassthru            = "vendor passthru"
	CallPassthru EffectKind = "call passthru"
)

// passthruArgs is a key whose value is sealed (L3): arguments may hold credentials.
const passthruArgs = "secret"

// PassthruMethod describes a vendor method that a driver defines. All take the node's lock.
type PassthruMethod struct {
	Name, HTTP, Description string
	Arguments               []string
	Async                   bool
	Class                   Class
	Acts                    gate.Acts // what it may do; none = everything
}

type (
	// Passthru calls such a method. The reply is a PassthruResult, or nil at once if the method is asynchronous.
	Passthru struct {
		Method string
		Args   map[string]any
	}
	// PassthruResult is what a synchronous method returns.
	PassthruResult struct{ Value map[string]any }
)

// MsgName names the message.
func (Passthru) MsgName() string { return "Passthru" }

// Manner says how the message is treated.
func (m Passthru) Manner() Manner { return told(m.Method) }

func (Passthru) through(*Node) []string { return operations[VerbPassthru].through }

// PassthruMethod finds a method by its name.
func (k Skills) PassthruMethod(name string) (PassthruMethod, bool) {
	if i := slices.IndexFunc(k.Passthru, func(m PassthruMethod) bool { return m.Name == name }); i >= 0 {
		return k.Passthru[i], true
	}
	return PassthruMethod{Class: Once}, false
}

func (m Passthru) apply(s *step) (Decision, error) {
	method, ok := s.env.Facts.Drivers.Of(s.n, "vendor").PassthruMethod(m.Method)
	if !ok {
		return s.d, refuse(m.MsgName(), s.n, Invalid, "No handler for method %s", m.Method)
	}
	if err := s.manageable(m.MsgName(), m.Method, true); err != nil {
		return s.d, err
	}
	s.begin(Intent{Verb: VerbPassthru, Steps: []StepSpec{{Interface: "vendor", Step: m.Method, Args: map[string]any{passthruArgs: m.Args}}}})
	s.d.Wait = !method.Async
	return s.commit()
}

func (s *step) passthruEffect(i *Intent) Effect {
	st := i.Steps[0]
	st.Args, _ = st.Args[passthruArgs].(map[string]any)
	method, _ := s.env.Facts.Drivers.Of(s.n, "vendor").PassthruMethod(st.Step)
	return Effect{Kind: CallPassthru, Phase: i.Phase, Class: method.Class, Step: st}
}

func (s *step) passthruDone(m Done) (Decision, error) {
	if method, _ := s.env.Facts.Drivers.Of(s.n, "vendor").PassthruMethod(s.n.Intent.Steps[0].Step); method.Async {
		return s.vendorDone(m)
	}
	s.d.Reply = PassthruResult{m.Result}
	return s.managementDone(m)
}
