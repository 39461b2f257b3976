// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package replica decides whether a request may be answered from the local replica: after a read index, or marked as stale when there is
// no leader (R1, R2, R4). A Checker is safe for concurrent use.
package replica
