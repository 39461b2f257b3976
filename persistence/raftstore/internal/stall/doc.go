// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package stall tells a disk that hangs from one that is only slow.
//
// The duration of a call is not enough, because one call may contain many syncs: a vote has four, and the start of a new log file has more.
// So a [Watch] also times a [Probe], which is exactly one sync. The disk hangs if the probe does not return within the timeout, or if a call
// takes longer than the timeout plus what its syncs may take at the probe's speed. The probe also runs while no call does, so an idle disk
// is watched too.
//
// A call costs two atomic additions and reads no clock. The watch touches no file and takes no lock of its callers. It counts only the time
// in which it ran itself, so a process that was paused does not blame its disk.
package stall
