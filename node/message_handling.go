// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strings"
)

func told(action string, more ...any) Handling {
	return Handling{Told: append([]any{"action", action}, more...)}
}

// Handling says how it is treated.
func (m SetPower) Handling() Handling       { return told("power", "target", string(m.Target)) }
func (m SetProvision) Handling() Handling   { return told("provision", "target", m.Verb) }
func (m SetMaintenance) Handling() Handling { return told("maintenance", "on", m.On) }
func (m SetBootDevice) Handling() Handling {
	return told("boot device", "device", m.Device, "persistent", m.Persistent)
}

func (m CallVendor) Handling() Handling {
	return told(m.Method, "cold", m.Cold, "raw_bytes", len(m.Raw))
}
func (m Identify) Handling() Handling  { return told("identify", "for", m.Span.String()) }
func (ClearEvents) Handling() Handling { return told("clear events") }
func (m UpdateNode) Handling() Handling {
	return told("update", "fields", strings.Join(m.Changed, ","))
}

func (m CreateNode) Handling() Handling {
	return Handling{Free: true, Told: []any{"action", m.MsgName()}}
}
func (Release) Handling() Handling { return Handling{Free: true} } // it logs more detail itself
func (m GetBootDevice) Handling() Handling {
	return Handling{Reads: true, Told: []any{"action", m.MsgName()}}
}

func (m GetSensors) Handling() Handling {
	return Handling{Reads: true, Told: []any{"action", m.MsgName()}}
}

func (m GetEvents) Handling() Handling {
	return Handling{Reads: true, Told: []any{"action", m.MsgName()}}
}

func (m GetConfirmed) Handling() Handling {
	return Handling{Reads: true, Told: []any{"action", m.MsgName()}}
}
