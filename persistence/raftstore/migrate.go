// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// Seconds between attempts after a failure, and between reports of progress.
const (
	migrateRetry  = 10
	migrateReport = 10
)

// migrate has the leader move large parts out of the records that were written in the old formats, until the store closes. Each entry
// moves some records completely and changes no revision, so it may stop anywhere, and the next leader finds what is left.
func (s *Store) migrate(ctx context.Context) {
	for s.AwaitRole(ctx, true) {
		term, cancel := context.WithCancel(ctx)
		s.background.Go(func() { s.AwaitRole(term, false); cancel() })
		m := migration{s: s}
		for term.Err() == nil && s.Stopped() == nil {
			m.pause(term, m.advance(term))
		}
		cancel()
		if s.Stopped() != nil {
			return
		}
		s.ForgetFound(s.Inline())
	}
}

// migration is the work of one leadership.
type migration struct {
	s        *Store
	searched bool   // the records on disk have been searched
	problem  string // what was logged last about a delay
}

// advance moves all that it knows of.
func (m *migration) advance(ctx context.Context) error {
	s := m.s
	if !m.searched {
		if err := s.FindInline(ctx); err != nil {
			return err
		}
		m.searched = true
	}
	if s.CountInline() == 0 {
		return nil
	}
	if err := s.Versions.ReachFloor(ctx); err != nil {
		return err
	}
	return m.move(ctx, s.Inline())
}

// pause waits until another attempt makes sense, and logs each new reason for a delay.
func (m *migration) pause(ctx context.Context, err error) {
	s, wait := m.s, time.Duration(migrateRetry)
	switch {
	case ctx.Err() != nil:
		return
	case err == nil && s.CountInline() == 0:
		m.problem = ""
		select {
		case <-ctx.Done():
		case <-s.InlineAdded():
		}
		return
	case err == nil: // more records were written in the old formats meanwhile
		wait = 1
	}
	if err != nil && err.Error() != m.problem {
		m.problem = err.Error()
		s.log.Info("large values stay in their records for now", "records", s.CountInline(), "reason", err)
	}
	ctxtime.Sleep(ctx, wait*s.cfg.second)
}

// move splits the large parts off some records, one entry at a time. It rests as long as it works, so that requests keep half of the log.
func (m *migration) move(ctx context.Context, keys []persistence.Key) (failed error) {
	s, total, reported := m.s, len(keys), time.Now()
	s.log.Info("large values are being moved out of their records", "records", total)
	for most := total; len(keys) > 0; {
		if s.low.Load() {
			return persistence.ErrDiskLow
		}
		began, batch := time.Now(), keys[:min(most, len(keys))]
		var left []persistence.Key
		var unfit error
		_, err := s.wait(ctx, func(done func(node.Rev, error)) (*proposal, error) {
			return s.submitSealed(func() (e *state.Entry, _ error) {
				e, left, unfit = s.ResealEntry(batch)
				return e, unfit
			}, done)
		})
		switch {
		case unfit != nil && len(batch) > 1: // one record must not hold up the others
			most = 1
			continue
		case unfit != nil:
			failed, left = unfit, nil
		case err != nil:
			return err
		default:
			s.ForgetFound(batch[:len(batch)-len(left)])
		}
		keys = keys[len(batch)-len(left):]
		if len(keys) > 0 && !ctxtime.Sleep(ctx, time.Since(began)) {
			return ctx.Err()
		}
		if time.Since(reported) >= migrateReport*s.cfg.second {
			reported = time.Now()
			s.log.Info("large values are being moved out of their records", "records", total, "left", len(keys))
		}
	}
	if failed == nil {
		s.log.Info("large values have been moved out of their records", "records", total)
	}
	return failed
}
