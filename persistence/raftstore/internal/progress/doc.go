// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package progress turns the deadlines of a connection into limits on stalls, so that a large message crosses a slow link and a peer
// that takes nothing still times out.
package progress
