// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"time"
)

// Verbs of intents about the BMC itself; the first two are vendor methods under Ironic's names.
const (
	VerbResetBMC = "bmc_reset"
	VerbRaw      = "send_raw"
	VerbIdentify = "identify" // Timeout says for how long
	VerbClearLog = "clear_events"
)

// Effects of these verbs.
const (
	ResetBMC EffectKind = "reset bmc"
	SendRaw  EffectKind = "send raw"
	Light    EffectKind = "identify"
	ClearLog EffectKind = "clear events"
)

type (
	// CallVendor is POST vendor_passthru. The reply (nil) comes once the intent is committed: the method runs afterwards.
	CallVendor struct {
		Method string // VerbResetBMC or VerbRaw
		Cold   bool   // VerbResetBMC
		Raw    []byte // VerbRaw: network function, command, data
	}
	// Identify is PUT x/nodes/NODE/identify: the machine's light is on for Span, off (0), or on indefinitely (below 0). The reply (nil)
	// comes when the BMC has answered.
	Identify struct{ Span time.Duration }
	// ClearEvents is DELETE x/nodes/NODE/events: the machine's event log is emptied. The reply (nil) comes when it is.
	ClearEvents struct{}
)

// MsgName names the message.
func (CallVendor) MsgName() string  { return "CallVendor" }
func (Identify) MsgName() string    { return "Identify" }
func (ClearEvents) MsgName() string { return "ClearEvents" }

// apply opens a vendor method. Both send what must never be sent twice (S12).
func (m CallVendor) apply(s *step) (Decision, error) {
	op := m.MsgName()
	if !slices.Contains(s.env.Facts.Drivers.Of(s.n, "vendor").VendorMethods, m.Method) {
		return s.d, refuse(op, s.n, Invalid, "No handler for method %s", m.Method)
	}
	if err := s.locked(op); err != nil {
		return s.d, err
	}
	if r := s.env.Facts.ManagementInvalid; r != "" {
		return s.d, refuse(op, s.n, Invalid, "%s", r)
	}
	e := s.begin(Intent{Verb: m.Method})
	e.Cold, e.Raw = m.Cold, m.Raw
	return s.commit()
}

// apply opens a change of the machine's light.
func (m Identify) apply(s *step) (Decision, error) {
	if err := s.manageable(m.MsgName(), "identify", s.env.Facts.Drivers.Of(s.n, "management").Identify); err != nil {
		return s.d, err
	}
	s.begin(Intent{Verb: VerbIdentify, Timeout: m.Span})
	s.d.Wait = true
	return s.commit()
}

// apply opens the erasure of the machine's log. A second one could erase what was logged after the first, so it is of class once
// (S12).
func (m ClearEvents) apply(s *step) (Decision, error) {
	if err := s.manageable(m.MsgName(), "an event log", s.env.Facts.Drivers.Of(s.n, "management").EventLog); err != nil {
		return s.d, err
	}
	s.begin(Intent{Verb: VerbClearLog})
	s.d.Wait = true
	return s.commit()
}

// manageable reports why an operation on the BMC cannot begin; able = the driver has the feature.
func (s *step) manageable(op, feature string, able bool) error {
	if !able {
		return refuse(op, s.n, Unsupported, "Driver %s does not support %s (disabled or not implemented).", s.n.Driver, feature)
	}
	if err := s.locked(op); err != nil {
		return err
	}
	if r := s.env.Facts.ManagementInvalid; r != "" {
		return refuse(op, s.n, Invalid, "%s", r)
	}
	return nil
}

func lightEffect(_ *step, i *Intent) Effect {
	return Effect{Kind: Light, Phase: i.Phase, Class: Repeat, Timeout: i.Timeout}
}

// vendorDone ends a vendor method. No caller waits: a failure is recorded unless the node has an older one (spec ipmi-driver.md
// section 3).
func (s *step) vendorDone(m Done) (Decision, error) {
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
