// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !failpoints

package failpoint

import "time"

// Reach does nothing in a normal build.
func Reach(string, string) {}

// Hurry returns a pause unchanged in a normal build.
func Hurry(pause time.Duration) time.Duration { return pause }
