// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Requests about how a machine is set up. The reply of each is nil.
type (
	// SetRaidConfig is PUT states/raid: the target RAID configuration for cleaning and deployment. The API has checked its form; an empty
	// one clears the target.
	SetRaidConfig struct{ Config map[string]any }
	// SetBootMode is PUT states/boot_mode: "uefi" or "bios".
	SetBootMode struct{ Mode string }
	// SetSecureBoot is PUT states/secure_boot.
	SetSecureBoot struct{ On bool }
)

// MsgName names the message.
func (SetRaidConfig) MsgName() string { return "SetRaidConfig" }
func (SetBootMode) MsgName() string   { return "SetBootMode" }
func (SetSecureBoot) MsgName() string { return "SetSecureBoot" }
