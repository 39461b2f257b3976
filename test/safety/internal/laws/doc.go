// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package laws judges one machine's timeline by the invariants H1 to H8, and finds stops for an identity that has not changed (I1).
//
// # Usage
//
//	for _, b := range laws.Judge(3, log.Of(3)) {
//		if b.Exception == "" { ... } // a law is broken
//	}
//
// What has happened comes from the simulated world, and what was allowed from the users' requests. Answers of the API count only as
// promises: that a write is stored, that a machine is free, or that it is a tenant's.
//
// # Concurrency
//
// Judge is a pure function.
//
// # Failure
//
// A request whose outcome is unknown counts as carried out wherever that excuses Ferrite. So a breach is certain, and some go unnoticed.
package laws
