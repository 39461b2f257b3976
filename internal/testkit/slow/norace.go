// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !race

package slow

// UnderDetector reports whether the race detector is on.
const UnderDetector = false
