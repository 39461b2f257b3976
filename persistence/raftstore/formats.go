// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"

	"ferrite/persistence"
	"ferrite/persistence/state"
)

// Formats returns the newest format versions (L1) that this binary supports for log entries, records and their values, backups, and the
// peer protocol. Two binaries with equal formats can read each other's data.
func Formats() map[string]int {
	all := state.Formats()
	all["peers"] = portVersion
	return all
}

// useNewFormats returns nil once the log uses the new formats, and switches to them if that is possible. Otherwise the error wraps
// persistence.ErrOldFormats.
func (s *Store) useNewFormats(ctx context.Context) error {
	if s.NewFormats() {
		return nil
	}
	if s.port != nil {
		return persistence.ErrOldFormats
	}
	if _, err := s.Commit(ctx, state.SwitchFormats()); !s.NewFormats() {
		return err
	}
	return nil
}
