// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package testwait lets a test wait until a condition holds. It is the only polling helper of the tests.
//
// The condition runs on the caller's goroutine, so it may fail the test. In a testing/synctest bubble the pauses and the
// deadline follow the bubble's fake clock.
package testwait
