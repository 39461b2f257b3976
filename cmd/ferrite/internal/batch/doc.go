// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package batch applies one request to many nodes. A Runner resolves the targets, obtains consent, sends single requests
// or starts a job, rides out a takeover, and prints the outcomes with the nodes folded into host ranges.
package batch
