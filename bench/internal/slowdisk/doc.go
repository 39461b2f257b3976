// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package slowdisk delays the syncs of programs that a bench starts. It changes nothing in them, so it also works for other releases.
//
// # Usage
//
//	var disk slowdisk.Disk
//	p, err := launch.StartAfter(disk.Attach, cmd, log)
//	disk.SetSync(time.Second)
//
// A seccomp filter makes the kernel ask this process before each fsync, fdatasync and msync, and the answer comes late. Syncs of different
// threads wait side by side, as on a volume with a high latency.
//
// # Concurrency
//
// All methods may be called from any goroutine.
//
// # Failure
//
// It needs Linux 5.5 and no privileges. Attach fails where a container forbids such filters.
package slowdisk
