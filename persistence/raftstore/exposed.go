// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"

	"ferrite/node"
	"ferrite/persistence/state"
)

// Seconds between the leader's searches for exposed secrets. One is not enough: during an upgrade, older members go on writing them.
const (
	exposedEvery = 6 * 3600
	exposedRetry = 60
)

// sealExposed has the leader seal what older versions have stored in clear (L3), until the store closes. Every version opens the result.
func (kr *Keyring) sealExposed(ctx context.Context) {
	s := kr.s
	for s.AwaitRole(ctx, true) {
		pause := exposedEvery * s.cfg.second
		if s.low.Load() {
			pause = s.cfg.second
		} else if err := kr.sealExposedOnce(ctx); err != nil && ctx.Err() == nil && s.Stopped() == nil {
			s.log.Warn("secrets that an older version stored in clear are encrypted later", "error", err)
			pause = exposedRetry * s.cfg.second
		}
		paused, cancel := context.WithTimeout(ctx, pause)
		s.AwaitRole(paused, false) // the next term as leader begins with a search
		cancel()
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
