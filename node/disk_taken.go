// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "errors"

// TakenDisk is a disk of another node in use, at which a step has stopped (D4).
type TakenDisk struct {
	ID     string // its serial number or WWN
	Holder string // the UUID of that node
}

// TakenDisk returns the disk at which the node has stopped since its agent last listed the disks; nil = there is none.
func (n *Node) TakenDisk() *TakenDisk {
	if n.Machine == nil {
		return nil
	}
	return n.Machine.Taken
}

// TakenDiskError is the refusal of such a step.
type TakenDiskError struct {
	Disk TakenDisk
	Err  error
}

func (e *TakenDiskError) Error() string { return e.Err.Error() }
func (e *TakenDiskError) Unwrap() error { return e.Err }

// TakenDiskOf returns the disk for which an error refuses a step; nil = it is another error.
func TakenDiskOf(err error) *TakenDisk {
	if refusal, ok := errors.AsType[*TakenDiskError](err); ok {
		return &refusal.Disk
	}
	return nil
}
