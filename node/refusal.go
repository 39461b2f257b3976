// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"
)

// Refusal is how a BMC refused a login. It is in the node's record so that the next process, or the next owner, knows of it: many BMCs
// lock an account at the third refusal. It is never written to; make a new one.
type Refusal struct {
	At    time.Time // of the last one, by the wall clock of the conductor that was refused
	Times int       // in a row
	Until time.Time `json:",omitzero"` // when the driver resumes its readings, for people; zero = it has not said

	ByChange bool `json:",omitzero"` // a change of the password has counted it, and no driver (S26); from cluster version 7 on
}

// NewerPasswordKey is true in driver_internal_info once something other than enrollment has changed the BMC password of an unverified
// node. A repeated enrollment then leaves its login alone. It is stored from cluster version 7 on.
const NewerPasswordKey = "bmc_login_newer_than_file"

// Asked reports whether a user's request opened the operation, rather than the conductor.
func (i *Intent) Asked() bool { return i != nil && !i.Sync && i.Request != "" }

// LoginRefused reports a login refusal that no power sync sample carries. It is recorded, and nothing else changes.
type LoginRefused struct {
	Rev     Rev // of the record that the reading was compared under
	Refused *Refusal
}

// MsgName names the message.
func (LoginRefused) MsgName() string { return "LoginRefused" }
