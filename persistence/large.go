// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"context"

	"ferrite/node"
)

// MinLarge is the size of JSON from which a value is worth storing outside its record.
const MinLarge = 1 << 10

// LargeReader reads the values that are stored outside their records (L7).
type LargeReader interface {
	// Large reads and verifies a value. The error is ErrLargeGone if no record uses it any more.
	Large(ref node.Large) (any, error)
}

// Stasher stores a large value ahead of the transaction that uses it.
type Stasher interface {
	// Stash sends a value through the log in pieces, and holds it. A transaction may then put the reference where the value would be. Call
	// release once that has happened or failed: it does not wait, and the value is deleted unless a record uses it. A hold that is not
	// released ends after a quarter of an hour. Its errors are those of Commit.
	Stash(ctx context.Context, v any) (ref node.Large, release func(), err error)
}
