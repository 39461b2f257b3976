// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package allocator finds nodes for pending allocations. Only one conductor of a cluster runs it, so that no two compete for a node. If
// that one dies, its unfinished work is in the log and the next one resumes it. A node's owner decides whether the node is given.
//
// # Selectors
//
// An allocation's selector is applied once, with the caller's rights. Up to 256 free nodes that match become its candidates, and it fails
// if it can get none of these.
package allocator
