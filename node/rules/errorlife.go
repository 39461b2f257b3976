// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"time"

	"ferrite/node"
)

// A client learns from last_error that its request has failed, so the power sync leaves that error for a while (P13).
// The time counts from updated_at, which is never older than the error. A note describes a condition and no request,
// so it goes with the first reading that agrees.

// errorLife is Ironic's default interval of the power sync, within which its clients have to poll.
const errorLife = 2 * time.Minute

// errorKeptUntil returns when the power sync may clear the node's error, if it has to wait at all.
func errorKeptUntil(n *node.Node) (until time.Time, kept bool) {
	isOrdinary := n.LastError != "" && !n.ErrorIsNote()
	return n.UpdatedAt.Add(errorLife), isOrdinary && !n.UpdatedAt.IsZero()
}

// hasFreshError reports whether a client may have yet to read the node's error.
func (s *step) hasFreshError() bool {
	_, kept := errorKeptUntil(s.old)
	return kept && s.env.Since(s.old.UpdatedAt) < errorLife
}

// clearSyncError follows a reading that shows nothing wrong.
func (s *step) clearSyncError() {
	if s.env.Policy.SyncClearsError(s.n) && !s.hasFreshError() {
		s.n.LastError = ""
	}
}

// gaveUpNote returns the kind of error with which the power sync gives up. It inherits the life of one that it replaces.
func (s *step) gaveUpNote() node.NoteKind {
	if s.env.Facts.NoGaveUpNote || s.hasFreshError() {
		return node.NoNote
	}
	return node.NoteGaveUp
}
