// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rig gives tests of real conductors a network that can be cut and disks that can fail.
//
// # Usage
//
//	if own, _ := rig.Unshare(); own != nil && !rig.Isolated() {
//		... // run rig.Again(t, own), and return
//	}
//	lan := rig.NewLAN(t, 3)
//	disk := rig.NewDisk(t, dir, "1G")
//
// # Concurrency
//
// A process has at most one LAN. Its methods fail the test, so only the test's goroutine may call them.
//
// # Failure
//
// Outside the process of Again there is neither a LAN nor a Disk, so the host's network and mounts are never changed.
package rig
