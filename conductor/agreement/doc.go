// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package agreement compares the settings that must be equal on all conductors, and records them in the log (L4).
//
// # Usage
//
//	err := agreement.Party{Name: name, Settings: agreement.Of(policy), Store: store, View: gossip.View}.Agree(ctx)
//
// From cluster version 3 on, that is only the validity of permits. Until then a conductor of release 0.4.0 may join, which does not place
// nodes by driver, so the drivers are compared as that release does it: only the names that both sides know.
//
// # Concurrency
//
// The package keeps no state. Conductors that start together race by compare-and-set.
//
// # Failure
//
// A refusal names the first setting that differs, both values, and the members that run another version.
package agreement
