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
//
// # Limits
//
// A key is kept for 24 to 25 hours, with up to 4 KiB of its answer. Above 100,000 keys the cluster keeps 90,000, and forgets the oldest of
// the callers that have the most. A repeat that has made a job or an allocation shows it as it is now, or gets 410 if it has been deleted.
// Quotes around a key are optional, and unlike in the draft, commas and parameters are part of it.
package receipts
