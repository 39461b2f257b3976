// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Command racelist prints the packages whose tests "make race" runs.
//
// # Usage
//
//	go run ./test/internal/racelist    # in the root of the repository
//
// A package with tests is listed if one of these holds:
//
//   - It or its tests start a goroutine, or have a lock, a channel or an atomic value.
//   - It has tests that -short skips, which "make test" therefore has not run.
//   - It or its tests import a package of ours that starts goroutines, directly or through others.
//
// A package that takes only tables and types from such imports turns the last rule off with the line //racelist:sequential in its doc.go.
//
// # Concurrency
//
// The command only reads source files.
//
// # Failure
//
// A file that does not parse is an error. So is the line in a package with concurrency of its own.
package main
