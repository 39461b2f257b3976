// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package listcache keeps what makes a repeated list cheap: sorted indexes of nodes, their encoded JSON, the ETags of recent queries, and
// the markers of recent pages. All of it is bounded, built on demand, and safe for concurrent use.
package listcache
