// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rawtcp reads and writes small messages on a TCP connection without entering Go's scheduler.
//
// Package net treats each system call as one that may block. That wakes the runtime's monitor thread, which then polls every 20 µs
// and hands the processor to another thread. A call on a non-blocking socket needs none of that. Waiting, deadlines and
// Close still go through the runtime's poller.
//
// Wrap does nothing on systems other than Linux. Nor does it under the race detector, which learns from package syscall that a read
// follows a write.
package rawtcp
