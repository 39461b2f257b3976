// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package batch applies one request to many nodes. A Runner resolves the targets, obtains consent, sends single requests
// in waves or starts a job, rides out a takeover, and prints the outcomes with the nodes folded into host ranges.
//
// The site's hooks, --before and --after, run in this process around each wave, with a job or without one.
//
// A command that only reads gets its TARGETS and --select from a Select, or from BindRead if it sends a request for each node. One that
// changes nodes calls BindJob, or BindPace if the conductors have no job for it.
package batch
