// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
)

// onCallVendor opens a vendor method. Both send what must never be sent twice (S12).
func (s *step) onCallVendor(m node.CallVendor) (node.Decision, error) {
	op := m.MsgName()
	if !slices.Contains(s.env.Facts.Drivers.Of(s.n, "vendor").VendorMethods, m.Method) {
		return s.d, node.Refuse(op, s.n, node.Invalid, "No handler for method %s", m.Method)
	}
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	if r := s.env.Facts.ManagementInvalid; r != "" {
		return s.d, node.Refuse(op, s.n, node.Invalid, "%s", r)
	}
	e := s.begin(node.Intent{Verb: m.Method})
	e.Cold, e.Raw = m.Cold, m.Raw
	return s.commit()
}

// onIdentify opens a change of the machine's light.
func (s *step) onIdentify(m node.Identify) (node.Decision, error) {
	if err := s.manageable(m.MsgName(), "identify", s.env.Facts.Drivers.Of(s.n, "management").Identify); err != nil {
		return s.d, err
	}
	s.begin(node.Intent{Verb: node.VerbIdentify, Timeout: m.Span})
	s.d.Wait = true
	return s.commit()
}

// onClearEvents opens the erasure of the machine's log. A second one could erase what was logged after the first, so it is of class once
// (S12).
func (s *step) onClearEvents(m node.ClearEvents) (node.Decision, error) {
	if err := s.manageable(m.MsgName(), "an event log", s.env.Facts.Drivers.Of(s.n, "management").EventLog); err != nil {
		return s.d, err
	}
	s.begin(node.Intent{Verb: node.VerbClearLog})
	s.d.Wait = true
	return s.commit()
}

// manageable reports why an operation on the BMC cannot begin; able = the driver has the feature.
func (s *step) manageable(op, feature string, able bool) error {
	if !able {
		return node.Refuse(op, s.n, node.Unsupported, "Driver %s does not support %s (disabled or not implemented).", s.n.Driver, feature)
	}
	if err := s.locked(op); err != nil {
		return err
	}
	if r := s.env.Facts.ManagementInvalid; r != "" {
		return node.Refuse(op, s.n, node.Invalid, "%s", r)
	}
	return nil
}

func lightEffect(_ *step, i *node.Intent) node.Effect {
	return node.Effect{Kind: node.Light, Phase: i.Phase, Class: node.Repeat, Timeout: i.Timeout}
}

// vendorDone ends a vendor method. No caller waits: a failure is recorded unless the node has an older one (spec ipmi-driver.md
// section 3).
func (s *step) vendorDone(m node.Done) (node.Decision, error) {
	verb := s.n.Intent.Verb
	s.n.Intent = nil
	switch {
	case m.Err == "":
		return s.commit()
	case m.Unknown:
		m.Err = "outcome unknown, it is not sent again: " + m.Err
	}
	text := fmt.Sprintf("Async execution of %s failed with error: %s", verb, m.Err)
	if s.n.LastError == "" {
		s.fail("conductor", "%s", text)
	} else {
		s.history("conductor", text, true)
	}
	return s.commit()
}
