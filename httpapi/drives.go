// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"reflect"
	"slices"

	"ferrite/httpapi/internal/limits"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// withEditedDrive returns the node with the content of its stored config drive, if a PATCH changes a part of that drive.
func (r *request) withEditedDrive(n *node.Node, ops []wire.Op) (*node.Node, error) {
	ref, stored := n.StoredDrive()
	if !stored {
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
	drive, err := r.s.cfg.Store.Large(ref)
	if errors.Is(err, persistence.ErrLargeGone) {
		return nil, refuse(node.Stale, "The config drive of node %s changed while the request was made. Try again.", n.UUID)
	}
	if errors.Is(err, persistence.ErrDamaged) {
		return nil, err
	}
	if err != nil {
		return nil, refuse(node.Internal, "The config drive of node %s cannot be read: %s. Replace it as a whole.", n.UUID, err)
	}
	return n.WithDrive(drive), nil
}

// keepEqualDrive returns want with the node's reference if a PATCH has left the content of the drive as it was, so that the node keeps its
// version.
func (r *request) keepEqualDrive(n, want *node.Node) *node.Node {
	ref, stored := n.StoredDrive()
	_, kept := want.StoredDrive()
	given := want.InstanceInfo["configdrive"]
	if !stored || kept || given == nil || ref.Size > node.MaxEditableDrive {
		return want
	}
	if drive, err := r.s.cfg.Store.Large(ref); err != nil || !reflect.DeepEqual(drive, given) {
		return want
	}
	return want.WithDrive(ref)
}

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
