// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package receipts recognizes the repeats of requests that have an Idempotency-Key, and bounds what is kept for that.
//
// # Usage
//
//	key, err := receipts.ParseKey(headerValues)
//	q := receipts.Request{ID: receipts.Digest(caller, key), Digest: receipts.Digest(path, body)}
//	first, err := q.First(store)    // nil = the request is new
//	meta.Receipt = q.Receipt(answer) // the writer stores it with the effect (R6)
//
// # Concurrency
//
// The functions keep no state. Expire should run on one conductor, but several do no harm.
//
// # Failure
//
// Refusals are *wire.Refusal, with the statuses of the IETF's draft "The Idempotency-Key HTTP Header Field".
package receipts
