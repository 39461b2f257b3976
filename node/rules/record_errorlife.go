// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"time"

	"ferrite/node"
)

// A client learns from last_error that its request has failed, so the power sync leaves that error for a while (P13).
// A note describes a condition and no request, so it goes with the first reading that agrees.

// errorLife is Ironic's default interval of the power sync, within which its clients have to poll.
const errorLife = 2 * time.Minute

// errorKeptUntil returns when the power sync may clear the node's error, if it has to wait at all.
func errorKeptUntil(n *node.Node) (until time.Time, kept bool) {
	isOrdinary := n.LastError != "" && !n.ErrorIsNote()
	return errorTime(n).Add(errorLife), isOrdinary && !n.UpdatedAt.IsZero()
}

// errorTime returns a time that is not before the node's error.
func errorTime(n *node.Node) time.Time {
	if since := n.ErrorSince; since != 0 {
		return time.Unix(int64(since), 0)
	}
	return n.UpdatedAt
}

// keepErrorTime runs in every commit, so that other changes do not prolong an error's life. That begins anew when the
// state moves, because a client reads the error only when its request has ended.
func (s *step) keepErrorTime() {
	n, old := s.n, s.old
	if old == nil {
		return
	}

	sameError := n.LastError != "" && n.LastError == old.LastError && !s.failed
	sameState := n.ProvisionState == old.ProvisionState && n.TargetPowerState == old.TargetPowerState
	switch {
	case !sameError || !sameState:
		n.ErrorSince = 0
	case !old.UpdatedAt.IsZero():
		n.ErrorSince = uint32(errorTime(old).Add(time.Second - 1).Unix()) // rounded up
	}
}

// hasFreshError reports whether a client may have yet to read the node's error.
func (s *step) hasFreshError() bool {
	_, kept := errorKeptUntil(s.old)
	return kept && s.env.Since(errorTime(s.old)) < errorLife
}

// clearSyncError follows a reading that shows nothing wrong.
func (s *step) clearSyncError() {
	if s.env.Policy.SyncClearsError(s.n) && !s.hasFreshError() {
		s.n.LastError = ""
	}
}

// gaveUpNote returns the kind of error with which the power sync gives up. It inherits the life of one that it replaces.
func (s *step) gaveUpNote() node.NoteKind {
	if s.hasFreshError() {
		return node.NoNote
	}
	return node.NoteGaveUp
}
