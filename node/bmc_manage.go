// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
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
