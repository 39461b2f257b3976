// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"

	"ferrite/internal/ctxtime"
	"ferrite/persistence"
)

const (
	// tombstonesEvery is the number of seconds between the leader's searches for expired tombstones.
	tombstonesEvery = 30
	// worthTheSwitch is how many tombstones must have expired before they justify the new formats, which rule out a downgrade.
	worthTheSwitch = 1000
)

// expireTombstones has the leader delete expired tombstones until the store closes (S15).
func (s *Store) expireTombstones(ctx context.Context) {
	for s.AwaitRole(ctx, true) && ctxtime.Sleep(ctx, ctxtime.ToBeat(tombstonesEvery*s.cfg.second)) {
		if !s.leading() || s.low.Load() {
			continue
		}
		err := s.expireTombstonesOnce(ctx)
		expected := errors.Is(err, persistence.ErrOldFormats) || errors.As(err, new(*persistence.Conflict))
		if err != nil && !expected && ctx.Err() == nil && s.logged.due("tombstones") {
			s.log.Warn("the tombstones of deleted nodes are removed later", "error", err)
		}
	}
}

func (s *Store) expireTombstonesOnce(ctx context.Context) error {
	expired := persistence.ExpiredTombstones(s, s.cfg.Clock())
	if len(expired) < worthTheSwitch && !s.NewFormats() {
		return nil
	}
	// An older conductor would create nodes without regard to the floor. The new formats keep it out for good.
	err := s.useNewFormats(ctx)
	for err == nil && len(expired) > 0 {
		var tx persistence.Tx
		tx, expired = persistence.Expire(s, expired)
		_, err = s.Commit(ctx, tx)
	}
	return err
}
