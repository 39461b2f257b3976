// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strings"
)

func told(action string, more ...any) Manner {
	return Manner{Told: append([]any{"action", action}, more...)}
}

// Manner says how it is treated.
func (m SetPower) Manner() Manner       { return told("power", "target", string(m.Target)) }
func (m SetProvision) Manner() Manner   { return told("provision", "target", m.Verb) }
func (m SetMaintenance) Manner() Manner { return told("maintenance", "on", m.On) }
func (m SetBootDevice) Manner() Manner {
	return told("boot device", "device", m.Device, "persistent", m.Persistent)
}

func (m CallVendor) Manner() Manner { return told(m.Method, "cold", m.Cold, "raw_bytes", len(m.Raw)) }
func (m Identify) Manner() Manner   { return told("identify", "for", m.Span.String()) }
func (ClearEvents) Manner() Manner  { return told("clear events") }
func (m UpdateNode) Manner() Manner { return told("update", "fields", strings.Join(m.Changed, ",")) }

func (m CreateNode) Manner() Manner { return Manner{Free: true, Told: []any{"action", m.MsgName()}} }
func (Release) Manner() Manner      { return Manner{Free: true} } // it logs more detail itself
func (m GetBootDevice) Manner() Manner {
	return Manner{Reads: true, Told: []any{"action", m.MsgName()}}
}

func (m GetSensors) Manner() Manner { return Manner{Reads: true, Told: []any{"action", m.MsgName()}} }

func (m GetEvents) Manner() Manner { return Manner{Reads: true, Told: []any{"action", m.MsgName()}} }

func (m GetConfirmed) Manner() Manner { return Manner{Reads: true, Told: []any{"action", m.MsgName()}} }
