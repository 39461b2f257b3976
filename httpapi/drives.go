// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/httpapi/internal/limits"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// checkBesideDrive refuses a large provision request whose bulk is not the content of a config drive.
func (r *request) checkBesideDrive(args map[string]any) error {
	if len(r.ctx.PostBody()) <= limits.MaxBesideDrive {
		return nil
	}
	if !wire.IsDriveURL(args["configdrive"]) {
		args = node.Without(args, "configdrive")
	}
	if len(wire.AppendValue(nil, args)) > limits.MaxBesideDrive {
		return limits.ErrDriveSize
	}
	return nil
}
