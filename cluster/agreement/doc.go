// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package agreement compares the settings that must be equal on all conductors, and records them in the log (L4).
//
// # Usage
//
//	err := agreement.Party{Settings: agreement.Of(policy), Store: store, View: gossip.View}.Agree(ctx)
//
// The only such setting is the validity of permits.
//
// # Concurrency
//
// The package keeps no state. Conductors that start together race by compare-and-set.
//
// # Failure
//
// A refusal names the setting that differs, and both values.
package agreement
