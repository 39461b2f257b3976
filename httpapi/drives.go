// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"slices"

	"ferrite/httpapi/wire"
	"ferrite/node"
	"ferrite/persistence"
)

// withEditedDrive returns the node with the content of its stored config drive, if a PATCH changes a part of that drive.
func (r *request) withEditedDrive(n *node.Node, ops []wire.Op) (*node.Node, error) {
	ref, stored := n.StoredDrive()
	if !stored || r.s.cfg.Drives == nil {
		return n, nil
	}
	first := slices.IndexFunc(ops, func(op wire.Op) bool {
		return op.Parts[0] == "instance_info" && len(op.Parts) > 2 && op.Parts[1] == "configdrive"
	})
	if first < 0 {
		return n, nil
	}
	if ref.Size > node.MaxEditableDrive {
		return nil, invalid("Couldn't apply patch '%s %s'. Reason: the config drive has more than %d MiB: give a whole new one with the next deployment or rebuild",
			ops[first].Op, ops[first].Path, node.MaxEditableDrive>>20)
	}
	drive, err := r.s.cfg.Drives.Large(ref)
	if errors.Is(err, persistence.ErrLargeGone) {
		return nil, refuse(node.Stale, "The config drive of node %s changed while the request was made. Try again.", n.UUID)
	}
	if err != nil {
		return nil, refuse(node.Internal, "The config drive of node %s cannot be read: %s. Replace it as a whole.", n.UUID, err)
	}
	return n.WithDrive(drive), nil
}
