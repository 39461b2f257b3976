// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !failpoints

package failpoint

// Reach does nothing in a normal build.
func Reach(string, string) {}
