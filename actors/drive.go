// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"

	"ferrite/node"
)

// dropInlineDrive replaces the config drive of a node that was just committed with its reference, if the store has split it off (L7).
func (f *Fleet) dropInlineDrive(n *node.Node) {
	if _, stored := n.StoredDrive(); stored || n.InstanceInfo["configdrive"] == nil {
		return
	}
	if record, ok := f.cfg.Store.Node(n.UUID); ok && record.Rev == n.Rev {
		if ref, stored := record.StoredDrive(); stored {
			n.InstanceInfo = node.With(n.InstanceInfo, "configdrive", ref)
		}
	}
}

// withSmallDrive returns the node with the content of its stored config drive, for checks and inspection rules. A drive above
// node.MaxEditableDrive stays a reference: it was checked when it was given. After an error the node is returned as it is.
func (f *Fleet) withSmallDrive(n *node.Node) (*node.Node, error) {
	ref, stored := n.StoredDrive()
	if !stored || ref.Size > node.MaxEditableDrive {
		return n, nil
	}
	drive, err := f.cfg.Store.Large(ref)
	if err != nil {
		return n, fmt.Errorf("the stored config drive cannot be read: %w", err)
	}
	return n.WithDrive(drive), nil
}
