// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package userfiles finds out whether all conductors have the same users and roles (A11).
//
// Each conductor reads those from its own files, so that they can be changed without a quorum. It writes a report of
// the files into the log, and compares it with the reports of the others. A conductor that is alone writes none.
//
// A Registry is safe for concurrent use, and reads the local replica. A report that the log does not take is written
// again in the next round.
package userfiles
