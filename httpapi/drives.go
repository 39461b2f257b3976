// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"ferrite/httpapi/internal/limits"
	"ferrite/inventory/wire"
	"ferrite/node"
	"ferrite/node/flowplan"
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
	if !stored || kept || given == nil || ref.Size > node.MaxEditableDrive || r.s.cfg.Drives == nil {
		return want
	}
	if drive, err := r.s.cfg.Drives.Large(ref); err != nil || !reflect.DeepEqual(drive, given) {
		return want
	}
	return want.WithDrive(ref)
}

// refuseChecked answers a provision request whose files or config drive have failed their check. The drive comes last in the order of
// checks, so the owner's own refusal takes precedence.
func (r *request) refuseChecked(n *node.Node, m node.SetProvision, err error) error {
	drive, ofDrive := errors.AsType[node.DriveError](err)
	switch {
	case !ofDrive:
		return r.refuseOrFail(n, m, err)
	case drive.Busy:
		return notBegun("The deployment of node %s has not begun: %s.", n.UUID, err)
	}
	if err := r.rehearse(n, m, r.job == nil || !r.job.dryRun); err != nil {
		return err
	}
	return r.refuseOrFail(n, m, flowplan.FileRefusal(n, err.Error()))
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

// driveSize returns about how many bytes a drive's content has; 0 = there is none, or a URL.
func (r *request) driveSize(drive any) int {
	switch d := drive.(type) {
	case string:
		if !wire.IsDriveURL(d) {
			return len(d)
		}
	case map[string]any:
		if size := len(r.ctx.PostBody()); size > 2*limits.MaxBesideDrive { // it is not worth a copy
			return size
		}
		return len(wire.AppendValue(nil, d))
	}
	return 0
}

// startWithDrive hands a checked provision request to the node's owner. A large config drive goes through the log first, and the owner
// gets its reference (L7).
func (r *request) startWithDrive(n *node.Node, m node.SetProvision) error {
	size := r.driveSize(m.Configdrive)
	if size < persistence.MinLarge || r.s.cfg.Drives == nil || r.job != nil && r.job.dryRun {
		return r.start(n, m, "/states")
	}
	r.ctx.Request.ResetBody() // it is a second copy of the drive
	if err := r.rehearse(n, m, true); err != nil {
		r.tell(node.MannerOf(m).Told...)
		return err
	}
	ctx, _ := r.job.decorate(node.Meta{})
	ctx, cancel := context.WithTimeout(ctx, r.s.cfg.CommandWait+limits.TransferTime(size))
	defer cancel()
	ref, release, err := r.s.cfg.Drives.Stash(ctx, m.Configdrive)
	switch {
	case err == nil:
		defer release()
		m.Configdrive = ref
	case errors.Is(err, persistence.ErrTooBig):
		return r.refuseOrFail(n, m, invalid("The config drive cannot be stored: %s.", err))
	default: // also an unknown outcome: the node has not been touched
		return notBegun("The config drive could not be stored, and the deployment has not begun: %s. Try again.", err)
	}
	return r.start(n, m, "/states")
}

// rehearse has the owner check a request without its drive, so that a request which it refuses writes nothing to the log. With waits, it
// waits for a locked node.
func (r *request) rehearse(n *node.Node, m node.SetProvision, waits bool) error {
	r.node = n.UUID
	r.leave()
	ctx, meta := r.job.decorate(node.Meta{By: r.user, Caller: r.callerNumber(), RequestID: r.global, Minor: r.minor(), Rank: r.rank(), If: r.forwardedPrecondition()})
	meta.Ticket, meta.DryRun, meta.Waits, m.Configdrive = node.Ticket{}, true, waits, node.Large{}

	release, err := r.reserveForCommand(n, m)
	if err != nil {
		return err
	}
	defer release()

	ctx, cancel := context.WithTimeout(ctx, r.s.cfg.CommandWait)
	defer cancel()
	_, err = r.s.cfg.Commands.Do(ctx, n.UUID, meta, m)
	return err
}

// notBegun refuses a deployment that may be sent again, because the node has not been touched.
func notBegun(format string, args ...any) error {
	return &node.Error{Op: "request", Kind: node.Unavailable, Outcome: node.NotDone, Text: fmt.Sprintf(format, args...)}
}
