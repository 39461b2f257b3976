// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package agreement compares the settings that must be equal on all conductors, and records them in the log (L4).
//
// # Usage
//
//	err := agreement.Party{Name: name, Settings: agreement.Of(policy), Store: store, View: gossip.View}.Agree(ctx)
//
// A conductor announces the names of hardware types and interfaces that it knows, and only names that both sides know are compared.
// A version with a new driver therefore joins one without it, and a new driver needs no change here.
//
// # Concurrency
//
// The package keeps no state. Conductors that start together race by compare-and-set.
//
// # Failure
//
// A refusal names the first setting that differs, both values, and the members that run another version.
package agreement
