// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// RecordedIndicatorsKey is the key of driver_internal_info with the LEDs of a node that has no machine.
const RecordedIndicatorsKey = "indicators"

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

// Handling says how the message is treated.
func (m SetIndicator) Handling() Handling { return told(VerbIndicator, "state", m.State) }

// Handling says how the message is treated.
func (m GetIndicators) Handling() Handling {
	return Handling{Reads: true, Told: []any{"action", m.MsgName()}}
}

// RecordedIndicator returns the state last set for an LED of a node whose driver has no machine, or "".
func (n *Node) RecordedIndicator(name string) string {
	return Text(n.recordedSetting(RecordedIndicatorsKey, name))
}
