// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"

	"ferrite/node"
)

// Password changes the password of the account that a node's driver_info names. Its calls log in as all others do, and so obey and
// report refusals in the same way. No error contains a password.
type Password interface {
	// LogIn ends the open session, and logs in anew, whichever machine the BMC has. If that demands a new password, the error has
	// health.DemandsPassword.
	LogIn(ctx context.Context, n *node.Node) error
	// SetPassword sends the change, unless the BMC shows another machine than the node's. nil says that the BMC has agreed.
	// Only LogIn proves the change: a BMC may ignore, delay or misreport it. Until that has accepted the old password again, or for some
	// minutes, readings with it fail with ErrNewPassword.
	SetPassword(ctx context.Context, n *node.Node, password string, p Permit) error
}
