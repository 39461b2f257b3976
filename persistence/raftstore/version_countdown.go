// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"slices"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/state"
)

// The leader writes state.CountdownKey when every conductor has consented, and deletes it when one holds the version up. A leader of the
// previous release does neither, so a conductor that consents anew deletes it too (Registration).

// countdownEvery is the number of seconds between the leader's looks at the conductors, while the version is not the newest.
const countdownEvery = 3

// Registration returns the records that a conductor must delete when it replaces its consent by another.
func (c Consent) Registration(before Consent) (del []persistence.Key) {
	if c == before {
		return nil
	}
	return []persistence.Key{state.CountdownKey}
}

// countdown returns when the version rises, and the condition that this has not changed. A zero time = no countdown runs.
func (vs *Versions) countdown() (time.Time, persistence.Cond) {
	record, _ := vs.s.Get(state.CountdownKey)
	text, _ := record.Value.([]byte)
	at, _ := time.Parse(time.RFC3339, string(text)) // one that cannot be read begins again
	return at, persistence.Cond{Key: state.CountdownKey, Rev: record.Rev}
}

func (vs *Versions) allConsented(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !vs.consented(name, clusterversion.Newest) })
}

// Watch raises the version when its time has come. A log that this process has begun gets the newest version at once, unless a founder
// holds that up. Call it once the cluster has its id. Watch makes its first attempt before it returns, and goes on until the version is the newest or the store closes.
func (vs *Versions) Watch() {
	s := vs.s
	if vs.advance(s.life) {
		return
	}
	s.background.Go(func() {
		for ctxtime.Sleep(s.life, ctxtime.ToBeat(s.cfg.second)) && s.Stopped() == nil {
			if vs.advance(s.life) {
				return
			}
		}
	})
}

// advance does what is due, and reports whether nothing is left to do.
func (vs *Versions) advance(ctx context.Context) (done bool) {
	s := vs.s
	var err error
	switch {
	case s.ClusterVersion() >= clusterversion.Newest, !s.leading(), s.low.Load():
	case vs.founded.Load():
		err = vs.found(ctx)
	case time.Since(vs.looked) >= countdownEvery*s.cfg.second:
		vs.looked = time.Now()
		err = vs.count(ctx)
	}

	done = s.ClusterVersion() >= clusterversion.Newest
	if unmarked := vs.markFolder(); unmarked != nil {
		done = false
		err = unmarked
	}

	expected := errors.Is(err, persistence.ErrVersionTooLow) || errors.As(err, new(*persistence.Conflict)) || ctx.Err() != nil
	if err != nil && !expected && s.logged.due("cluster version") {
		s.log.Warn("the cluster version could not be recorded, and this is tried again", "error", err)
	}
	return done
}

// found gives a new log the newest version. Founders that are still starting are waited for. Any other holdup makes this an upgrade.
func (vs *Versions) found(ctx context.Context) error {
	holdups := vs.holdups(ctx, vs.concerned(), clusterversion.Newest)
	if len(holdups) > 0 {
		vs.founded.Store(!slices.ContainsFunc(holdups, func(h Holdup) bool { return h.Cause != IsSilent }))
		return nil
	}
	_, err := vs.attempt(clusterversion.Newest)
	return err
}

// count begins, cancels or ends the countdown.
func (vs *Versions) count(ctx context.Context) error {
	s := vs.s
	at, unchanged := vs.countdown()
	names := vs.concerned()
	ready := vs.allConsented(names) && len(vs.holdups(ctx, names, clusterversion.Newest)) == 0
	tx := persistence.Tx{If: []persistence.Cond{unchanged}}
	switch now := s.cfg.Clock(); {
	case !ready && unchanged.Rev == 0:
		return nil
	case !ready:
		tx.Del = []persistence.Key{state.CountdownKey}
	case at.IsZero():
		text := now.Add(clusterversion.Grace).UTC().Format(time.RFC3339)
		tx.Put = []persistence.Put{{Key: state.CountdownKey, Value: []byte(text)}}
		s.log.Info("every conductor knows a newer cluster version: once it rises, there is no way back to the previous release",
			"version", clusterversion.Newest, "rises_at", text, "postpone_with", "keep_old_formats")
	case now.Before(at):
		return nil
	default:
		_, err := vs.attempt(clusterversion.Newest, unchanged)
		return err
	}
	_, err := s.Commit(ctx, tx)
	return err
}
