// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package repository holds the tests that check the import rules and that the documents match the code.
//
// # Usage
//
//	go test ./test/repository    # after adding a package, an import or a document
//
// # Concurrency
//
// Nothing runs here.
//
// # Failure
//
// A failed test names the file, the rule and its reason; archmap_test.go holds the order of the folders and the bans.
//
//racelist:sequential
package repository
