// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package baselinejob turns the request to apply a baseline into a firmware job, and that job's request into the steps for one node.
//
// Prepare fixes the baseline's content, the targets, their order and what may be changed on each (J8). Both it and Request read only the
// local replica. Refusals are *node.Error.
package baselinejob
