// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// MaxEditableDrive is the size as JSON up to which a PATCH or an inspection rule can change a part of a stored config drive.
const MaxEditableDrive = 1 << 20

// StoredDrive returns the reference to a config drive that lies outside the record (L7).
func (n *Node) StoredDrive() (Large, bool) {
	ref, ok := n.InstanceInfo["configdrive"].(Large)
	return ref, ok
}

// DriveError is a driver's report that a deployment cannot use its config drive.
type DriveError struct {
	Err  error
	Busy bool // the drive could not be checked now; it may be good
}

func (e DriveError) Error() string { return e.Err.Error() }

func (e DriveError) Unwrap() error { return e.Err }

// WithDrive returns a copy of the node with another value for its config drive.
func (n *Node) WithDrive(drive any) *Node {
	n = n.Clone()
	n.InstanceInfo = With(n.InstanceInfo, "configdrive", drive)
	return n
}
