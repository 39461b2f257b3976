// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package datadir

// directIO is not available on this system, so a scrub may read from the page cache.
const directIO = 0
