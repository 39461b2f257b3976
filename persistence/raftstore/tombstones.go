// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"

	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
)

// tombstonesEvery is the number of seconds between the leader's searches for expired tombstones.
const tombstonesEvery = 30

// expireTombstones has the leader delete expired tombstones until the store closes (S15).
func (s *Store) expireTombstones(ctx context.Context) {
	for s.AwaitRole(ctx, true) && ctxtime.Sleep(ctx, ctxtime.ToBeat(tombstonesEvery*s.cfg.second)) {
		if !s.leading() || s.low.Load() {
			continue
		}
		err := s.expireTombstonesOnce(ctx)
		expected := errors.As(err, new(*persistence.Conflict))
		if err != nil && !expected && ctx.Err() == nil && s.logged.due("tombstones") {
			s.log.Warn("the tombstones of deleted nodes are removed later", "error", err)
		}
	}
}

func (s *Store) expireTombstonesOnce(ctx context.Context) error {
	expired := persistence.ExpiredTombstones(s, s.cfg.Clock())
	if len(expired) == 0 {
		return nil
	}
	err := s.Versions.ReachFloor(ctx)
	for err == nil && len(expired) > 0 {
		var tx persistence.Tx
		tx, expired = persistence.Expire(s, expired)
		_, err = s.Commit(ctx, tx)
	}
	return err
}
