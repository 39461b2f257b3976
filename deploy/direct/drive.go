// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/deploy/configdrive"
	"ferrite/node"
)

// DriveReader reads a stored config drive (L7).
type DriveReader interface {
	Large(ref node.Large) (any, error)
}

// withStoredDrive returns the node with the content of its config drive in place of a reference.
func (r *runner) withStoredDrive(n *node.Node) (*node.Node, error) {
	ref, stored := n.StoredDrive()
	if !stored {
		return n, nil
	}
	if r.cfg.Drives == nil {
		return nil, errors.New("this driver cannot read stored config drives")
	}
	drive, err := r.cfg.Drives.Large(ref)
	if err != nil {
		return nil, fmt.Errorf("the stored config drive cannot be read: %w; deploy again with a config drive", err)
	}
	return n.WithDrive(drive), nil
}

// withoutStoredDrive returns the node for a check that does no IO. CheckUse checks a stored drive instead.
func withoutStoredDrive(n *node.Node) *node.Node {
	if _, stored := n.StoredDrive(); stored {
		return n.WithDrive(nil)
	}
	return n
}

// driveShare is how many bytes of stored drives one project's nodes may have in memory.
const driveShare = 96 << 20

// driveWait bounds the wait for that room. It is shorter than a step's default timeout.
const driveWait = 20 * time.Minute

// roomForDrive waits until a node's stored config drive may be read into memory. A small drive does not queue behind large ones, which
// can take minutes: the number of running flows bounds those.
func (r *runner) roomForDrive(ctx context.Context, n *node.Node) (release func(), err error) {
	ref, stored := n.StoredDrive()
	if !stored || ref.Size <= node.MaxEditableDrive {
		return func() {}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, driveWait)
	defer cancel()
	if release, err = r.drives.Take(ctx, cmp.Or(n.Lessee, n.PlacedOwner), int64(ref.Size)); err != nil {
		return nil, fmt.Errorf("the conductor is busy with other large config drives: %w; try again when those deployments have ended", err)
	}
	return release, nil
}

// checkDrive reports a config drive that cannot be read or, if the agent itself writes it, that it could not write. The owner's rules
// cannot do that for a drive that reaches them as a reference.
func (r *runner) checkDrive(ctx context.Context, n *node.Node, agentWrites bool) error {
	release, err := r.roomForDrive(ctx, n)
	if err != nil {
		return node.DriveError{Err: err, Busy: true}
	}
	defer release()
	if n, err = r.withStoredDrive(n); err == nil && agentWrites {
		_, err = configdrive.Pack(n.InstanceInfo["configdrive"], configdrive.Node{UUID: n.UUID, Name: n.Name})
	}
	if err != nil {
		return node.DriveError{Err: err}
	}
	return nil
}
