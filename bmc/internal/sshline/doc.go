// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sshline reaches a machine's serial line through its BMC's SSH server, and keeps viewers out of the BMC's own
// shell (S23).
//
// Login authenticates on a connection, and Attach follows a Way to the console. An open line has a file descriptor and
// six goroutines, three of them in the SSH library. It is never reopened here: its sink learns that it is lost.
//
// # Limits
//
// Only the prompt shows that a BMC has left the console, so a machine that prints the BMC's prompt interrupts its own line.
// After a broken connection, its own stale session cannot be told from a person's, and is ended once.
package sshline
