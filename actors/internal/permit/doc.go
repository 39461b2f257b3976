// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package permit decides whether this conductor may command a node's BMC now (S9, S10). The node's actor grants and revokes; the
// goroutines of its effects take permits, and drivers check them.
package permit
