// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package cluster implements "ferrite cluster": it forms a cluster, and lists, drains, evicts and recovers its conductors.
package cluster
