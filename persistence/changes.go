// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import "ferrite/node"

// Delta is a change together with the value that it replaced.
type Delta struct {
	Change
	Old any // nil = the record is new, or the old value is not known
}

// ChangeLog answers what has changed since a revision. It never waits and keeps nothing for its callers.
//
// Both lists cover from < Rev <= upto in log order. They stop after limit entries, but never inside a revision. ok is false when the
// store no longer reaches back to from.
type ChangeLog interface {
	// Applied is the newest revision in the local replica.
	Applied() node.Rev
	// Deltas lists every change.
	Deltas(from, upto node.Rev, limit int) (list []Delta, ok bool)
	// ChangedSince lists the deletions and the current values of changed records, without old values. It reaches much further back than
	// Deltas, and costs a walk over all records of the kinds. A record that was written again after upto is left for a later call.
	ChangedSince(kinds []Kind, from, upto node.Rev, limit int) (list []Delta, ok bool)
	// Moved counts the records whose large parts were split off in place. That is no change and keeps the revision, but a reader that keeps
	// values should read them again to free the old ones.
	Moved() uint64
}
