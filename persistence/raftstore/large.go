// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"time"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// Stash implements Store.
func (s *Store) Stash(ctx context.Context, v any) (node.Large, func(), error) {
	if err := s.Versions.ReachFloor(ctx); err != nil {
		return node.Large{}, nil, err
	}
	ref, end, err := s.StashWith(ctx, v, func(ctx context.Context, e *state.Entry) (node.Rev, error) {
		if s.low.Load() {
			return 0, persistence.ErrDiskLow
		}
		return s.propose(ctx, e)
	})
	release := func() {
		if end != nil {
			_, _ = s.enqueue(end, func(node.Rev, error) {}) // a hold that stays expires
		}
	}
	if err != nil {
		release()
		return node.Large{}, nil, err
	}
	return ref, release, nil
}

// expireEvery is the number of seconds between the leader's searches for expired holds.
const expireEvery = 60

// expireHolds has the leader end the holds that failed conductors have left, until the store closes.
func (s *Store) expireHolds(ctx context.Context) {
	tick := time.NewTicker(expireEvery * s.cfg.second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		for s.leading() {
			e, err := s.ExpiredHolds(s.cfg.Clock())
			if e == nil || err != nil {
				break
			}
			if _, err := s.propose(ctx, e); err != nil {
				break // the next search finds them again
			}
		}
	}
}
