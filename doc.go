// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ferrite is the root of the module. It holds only the tests that check the import rules and that the documents match the code.
//
// # Usage
//
//	go test .        # after adding a package, an import or a document
//
// Start reading at docs/ARCHITECTURE.md, then package node. The program is cmd/ferrite.
//
// # Concurrency
//
// Nothing runs here.
//
// # Failure
//
// A failed test names the file, the rule and its reason; archmap_test.go holds the map, and a new row in it is a decision.
package ferrite
