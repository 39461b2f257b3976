// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"errors"
	"fmt"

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

// withoutStoredDrive returns the node for a check that does no IO. CheckSources checks a stored drive instead.
func withoutStoredDrive(n *node.Node) *node.Node {
	if _, stored := n.StoredDrive(); stored {
		return n.WithDrive(nil)
	}
	return n
}

// checkStoredDrive reports a stored config drive that an agent could not write.
func (r *runner) checkStoredDrive(n *node.Node) error {
	if _, stored := n.StoredDrive(); !stored {
		return nil
	}
	n, err := r.withStoredDrive(n)
	if err == nil {
		_, err = configdrive.Pack(n.InstanceInfo["configdrive"], configdrive.Node{UUID: n.UUID, Name: n.Name})
	}
	return err
}
