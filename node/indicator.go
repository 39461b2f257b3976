// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

const recordedIndicators = "indicators"

type (
	// SetIndicator is PUT management/indicators/NAME. The reply (nil) comes when the BMC has answered.
	SetIndicator struct{ Name, State string }
	// GetIndicators asks the BMC for its LEDs and needs no lock. Reply: Indicators.
	GetIndicators struct{}
	// Indicators is the reply to GetIndicators.
	Indicators struct{ All []Indicator }
	// Indicator is an LED of a machine.
	Indicator struct {
		Name      string // "id@component"
		Component string // "system", "chassis", "disk"
		ReadOnly  bool
		States    []string // those it supports
		State     string   // "on", "off", "blinking" or "unknown"
	}
)

// MsgName names the message.
func (SetIndicator) MsgName() string  { return "SetIndicator" }
func (GetIndicators) MsgName() string { return "GetIndicators" }

// Manner says how the message is treated.
func (m SetIndicator) Manner() Manner { return told(VerbIndicator, "state", m.State) }

// Manner says how the message is treated.
func (m GetIndicators) Manner() Manner {
	return Manner{Reads: true, Told: []any{"action", m.MsgName()}}
}

func (SetIndicator) through(*Node) []string { return operations[VerbIndicator].through }

func (m SetIndicator) apply(s *step) (Decision, error) {
	if err := s.manageable(m.MsgName(), "set_indicator_state", s.management().Indicators); err != nil {
		return s.d, err
	}
	s.d.Wait = true
	return s.beginManagement(VerbIndicator, map[string]any{"name": m.Name, "state": m.State})
}

func indicatorEffect(args map[string]any) Effect {
	return Effect{Kind: SwitchIndicator, Device: str(args["name"]), Mode: str(args["state"])}
}

func (s *step) indicatorDone(e Effect, m Done) (Decision, error) {
	if m.Err == "" {
		s.recordSetting(recordedIndicators, e.Device, e.Mode)
	}
	return s.managementDone(m)
}

// RecordedIndicator returns the state last set for an LED of a node whose driver has no machine, or "".
func (n *Node) RecordedIndicator(name string) string {
	return str(n.recordedSetting(recordedIndicators, name))
}
