// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build race

package ipmi

// raceDetector reports whether the tests run under the race detector.
const raceDetector = true
