// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// VerbPassword changes the password of the BMC's account (S26).
const VerbPassword = "set bmc password"

// Its effects. Each logs in anew, and has its password in Step. Their outcomes have the failure of the login in ReadErr.
const (
	TryPassword  EffectKind = "try password"
	SendPassword EffectKind = "send password"
)

// SetBMCPassword is PUT x/nodes/NODE/bmc-password. The reply (nil) comes once the intent is committed.
type SetBMCPassword struct {
	Password string
	Key      string // names what the password was made from
}

// MsgName names the message.
func (SetBMCPassword) MsgName() string { return "SetBMCPassword" }

// Manner says how it is treated.
func (SetBMCPassword) Manner() Manner { return told(VerbPassword) }

// Keys of driver_internal_info. With "password" in their names, their values would be masked.
const (
	PasswordKeyKey    = "bmc_login_key"    // SetBMCPassword.Key of the stored password
	PasswordSetAtKey  = "bmc_login_set_at" // when that was stored
	PasswordChangeKey = "bmc_login_change" // one of the values below; none = the last change has succeeded
)

// How the last change of the password stands.
const (
	PasswordChanging = "running"
	PasswordFailed   = "failed"
	PasswordUnproven = "unproven" // the change was sent, and the BMC has then accepted neither password
)

// PasswordChange is how far such an operation has come within its phase. Package rotation explains it.
type PasswordChange struct {
	Action string   // what the phase does now
	Pauses int      `json:",omitzero"` // since the change was sent, or else since the start
	Sent   bool     `json:",omitzero"` // the change may have reached the BMC
	Again  bool     `json:",omitzero"` // an earlier change may still take effect
	No     string   `json:",omitzero"` // why the BMC has not taken it; "" = it may have
	Before *Refusal `json:",omitzero"` // Node.Refused without the login that is under way
}

// PasswordKey returns the key that the stored password was made from; "" = it was not set by SetBMCPassword.
func (n *Node) PasswordKey() string { return Text(n.DriverInternalInfo[PasswordKeyKey]) }

// ChangesPassword reports whether such an operation is under way.
func (n *Node) ChangesPassword() bool { return n.Intent != nil && n.Intent.Verb == VerbPassword }

// LoginsReserved reports whether consoles and readings must not log in: a change of the password is under way, or has left refusals
// of which the drivers know nothing (S26).
func (n *Node) LoginsReserved(now time.Time) bool {
	r := n.Refused
	leftRefusals := r != nil && r.ByChange && now.Before(r.Until)
	return n.ChangesPassword() || leftRefusals
}
