// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package drivercheck asks a node's drivers whether its values can work, for the plans of flows and for GET validate.
//
// # Usage
//
//	checks := &drivercheck.Checks{Drivers: drivers, Skills: skills, Policy: policy, Records: records}
//	facts.Checks = checks // flowplan.For asks it about what a plan uses
//
// # Concurrency
//
// All methods may be called from any goroutine. None does IO.
//
// # Failure
//
// A check returns the reason why it fails, and "" if it passes or has no driver to ask.
package drivercheck
