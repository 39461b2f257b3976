// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bmctest is the test suite that every BMC driver must pass.
//
// # Usage
//
//	func TestConformance(t *testing.T) {
//		bmctest.Run(t, func(t *testing.T) bmctest.Harness { ... })
//	}
//
// A Harness holds a driver, one of its nodes, and direct access to the machine.
// A driver that reaches many machines through one device must also pass RunDevice.
//
// # Concurrency
//
// Each test gets a fresh harness; the suite's tests run one after another.
//
// # Failure
//
// The suite skips features that a driver lacks (nil fields, Capabilities); any other deviation fails the test.
package bmctest
