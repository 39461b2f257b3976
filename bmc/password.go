// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"

	"ferrite/node"
)

// Password changes the password of the account that a node's driver_info names.
//
// Each call logs in anew, makes at most one attempt that a BMC can count, and closes its session. It leaves the driver's open sessions
// alone, and neither obeys nor extends its back-off after refused logins, so the caller must count the refusals (A6). An accepted login
// ends the back-off for that password. ctx must have a deadline. Every error is a *PasswordError, and none contains a password.
type Password interface {
	// TryLogin returns nil if the BMC accepts the password, also while it demands a change.
	TryLogin(ctx context.Context, n *node.Node, password string) error
	// SetPassword logs in with the stored password, and sends the change once, unless the BMC shows another machine than the node's.
	// nil says that the BMC has agreed. Only TryLogin proves the change: a BMC may ignore, delay or misreport it.
	SetPassword(ctx context.Context, n *node.Node, password string, p Permit) error
}

// PasswordFailure says how far a failed call of Password has come.
type PasswordFailure int

// The first three are failures of the login, so no change was made. The others follow an accepted login, in SetPassword only.
const (
	LoginUnanswered PasswordFailure = iota // the BMC may have counted the login as refused
	LoginUnsent                            // the BMC has counted nothing
	LoginRefused
	ChangeRefused // the BMC has said no, or the change was not sent, as after ErrPermit and ErrOtherMachine
	ChangeUnknown // the change may have been carried out
)

// PasswordError is the failure of a call of Password.
type PasswordError struct {
	Failure PasswordFailure
	Err     error
}

func (e *PasswordError) Error() string { return e.Err.Error() }
func (e *PasswordError) Unwrap() error { return e.Err }
