// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package promises checks each decision of the rules against the promises that no machine can witness.
//
// The laws H1 to H8 judge what happens to machines. These checks cover owners, intents, the ends of notified work, the version that
// clients see, takeovers, and Ironic's flags.
//
// # Usage
//
//	d, refusal := node.Step(env, n, m)
//	err := ledger.Check(promises.Step{Env: &env, Old: n, Msg: m, Decision: d, Refusal: refusal})
//
// [Pure], [Outer] and [Aged] cost several steps each, so the search runs them in a share of its stories.
//
// # Concurrency
//
// All functions are pure. A [Ledger] belongs to one record, and is copied with it.
//
// # Failure
//
// An error names the promise that is broken.
package promises
