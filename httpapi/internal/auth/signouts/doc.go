// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package signouts remembers which sessions have been ended, so that a copy of one is worthless (A12).
//
// Each session carries a [Stamp] under its signature. Signing in stores nothing, and signing out adds the stamp to its user's record.
// A [Registry] is safe for concurrent use, and judges by the local replica.
package signouts
