// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package agreement compares the settings that must be equal on all conductors, and records them in the log (L4).
//
// # Usage
//
//	err := agreement.Party{Name: name, Settings: agreement.Of(policy), Store: store, Membership: gossip}.Agree(ctx)
//
// # Concurrency
//
// The package keeps no state. Conductors that start together race by compare-and-set.
//
// # Failure
//
// A refusal names the first setting that differs, both values, and the members that run another version.
package agreement
