// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence/state"
)

// exposedRetry is the number of seconds until a search for exposed secrets that has failed is repeated.
const exposedRetry = 60

// sealExposed has the leader seal what older versions have stored in clear (L3), once for each process.
func (kr *Keyring) sealExposed(ctx context.Context) {
	s := kr.s
	for ctx.Err() == nil && s.AwaitRole(ctx, true) {
		if s.low.Load() {
			ctxtime.Sleep(ctx, s.cfg.second)
			continue
		}
		err := kr.sealExposedOnce(ctx)
		if err == nil || ctx.Err() != nil || s.Stopped() != nil {
			return
		}
		s.log.Warn("secrets that an older version stored in clear are encrypted later", "error", err)
		ctxtime.Sleep(ctx, exposedRetry*s.cfg.second)
	}
}

func (kr *Keyring) sealExposedOnce(ctx context.Context) error {
	s := kr.s
	found, err := s.Exposed(ctx)
	for left := found; err == nil && len(left) > 0; {
		_, err = s.wait(ctx, func(done func(node.Rev, error)) (*proposal, error) {
			return s.submitSealed(func() (e *state.Entry, err error) {
				e, left, err = s.ResealEntry(left)
				return e, err
			}, done)
		})
	}
	if err == nil && len(found) > 0 {
		s.log.Info("secrets that an older version stored in clear are encrypted now: older backups still hold them", "records", len(found))
	}
	return err
}
