// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !failpoints

package actors

// failpoint is a place where a test may kill the process; see failpoint_on.go. In a normal build there is none.
func failpoint(string, string) {}
