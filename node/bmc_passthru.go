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

// Handling says how the message is treated.
func (m Passthru) Handling() Handling { return told(m.Method) }

// PassthruMethod finds a method by its name.
func (k Skills) PassthruMethod(name string) (PassthruMethod, bool) {
	if i := slices.IndexFunc(k.Passthru, func(m PassthruMethod) bool { return m.Name == name }); i >= 0 {
		return k.Passthru[i], true
	}
	return PassthruMethod{Class: Once}, false
}
