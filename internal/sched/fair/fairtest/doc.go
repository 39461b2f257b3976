// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fairtest checks that a user of a fair.Queue keeps the queue's promise (Q1).
//
// Play sends it random work, and judges the order of admission by its own counts. It runs in one goroutine, and fails the test
// at the first turn that breaks the promise.
package fairtest
