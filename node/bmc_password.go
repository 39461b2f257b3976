// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "maps"

// VerbPassword changes the password of the BMC's account (S26).
const VerbPassword = "set bmc password"

// Its effects, which have their password in Step. TryPassword logs in anew.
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

// Handling says how it is treated.
func (SetBMCPassword) Handling() Handling { return told(VerbPassword) }

// ProvePassword stands for a reading of the power sync while Node.TriesKeptPassword holds.
type ProvePassword struct{}

// MsgName names the message.
func (ProvePassword) MsgName() string { return "ProvePassword" }

// YieldPassword ends a change for a power-off that waits behind it.
type YieldPassword struct{}

// MsgName names the message.
func (YieldPassword) MsgName() string { return "YieldPassword" }

// Keys of driver_internal_info. Only a value with "password" in its name is sealed and masked.
const (
	PasswordKeyKey    = "bmc_login_key"    // SetBMCPassword.Key of the stored password
	PasswordSetAtKey  = "bmc_login_set_at" // when that was stored
	PasswordChangeKey = "bmc_login_change" // one of the values below; none = the last change has succeeded
	PasswordDemandKey = "bmc_login_demand" // true = the last verification has failed because the BMC demands a new password

	// A password that was sent, and is neither proven nor refuted, with its SetBMCPassword.Key.
	KeptPasswordKey = "bmc_unproven_password"
	KeptKeyKey      = "bmc_unproven_key"
)

// How the last change of the password stands.
const (
	PasswordChanging = "running"
	PasswordFailed   = "failed"
	PasswordUnproven = "unproven" // the change was sent, and the BMC has then refused both passwords
)

// PasswordChange is how far such an operation has come within its phase. Package rotation explains it.
type PasswordChange struct {
	Action string // what the phase does now
	Pauses int    `json:",omitzero"` // since the BMC has agreed to the change, or else since the start
	Sent   bool   `json:",omitzero"` // the change may have reached the BMC
	Again  bool   `json:",omitzero"` // it has had no answer, so it is sent again if the stored password still works
	No     string `json:",omitzero"` // why the BMC has not taken it; "" = it may have

	Before *Refusal `json:",omitzero"` // 0.9.0 has counted each login in advance, and kept the count before it here
}

// PasswordKey returns the key that the stored password was made from; "" = it was not set by SetBMCPassword.
func (n *Node) PasswordKey() string { return Text(n.DriverInternalInfo[PasswordKeyKey]) }

// ChangesPassword reports whether such an operation is under way. Consoles and readings must not log in meanwhile (S26).
func (n *Node) ChangesPassword() bool { return n.Intent != nil && n.Intent.Verb == VerbPassword }

// KeptPassword returns the password that the BMC may have in place of the stored one; zero = there is none.
func (n *Node) KeptPassword() SetBMCPassword {
	return SetBMCPassword{Password: Text(n.DriverInternalInfo[KeptPasswordKey]), Key: Text(n.DriverInternalInfo[KeptKeyKey])}
}

// TriesKeptPassword reports whether the next login belongs to that password, because the stored one was refused.
func (n *Node) TriesKeptPassword() bool {
	return n.Refused.OfStored() && n.KeptPassword().Password != ""
}

// WithPower returns a copy of the node that has another power interface.
func (n *Node) WithPower(name string) *Node {
	other := n.Clone()
	other.Interfaces = maps.Clone(n.Interfaces)
	other.Interfaces["power"] = name
	return other
}
