// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package apitoken

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence/fact"
)

const (
	// useResolution is how old a stored last use must be before a request renews it.
	useResolution = 5 * time.Minute
	// gatherUses is how long uses are collected for one commit.
	gatherUses    = time.Second
	sweepInterval = time.Minute
	commitTimeout = 10 * time.Second
)

// uses are the last uses that are due to be stored.
type uses struct {
	wake chan struct{}

	mu   sync.Mutex           // guards byID
	byID map[string]time.Time // nil = none
}

// NoteUse records that a request has used a token. It never waits, and Run commits the time only if the stored one is old.
func (r *Registry) NoteUse(t *Token, now time.Time) {
	if now.Sub(t.LastUsed) < useResolution {
		return
	}
	u := &r.uses
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.byID == nil {
		u.byID = map[string]time.Time{}
		u.wake <- struct{}{} // there is room: take empties byID only after it has received this
	}
	u.byID[t.ID] = now.UTC().Truncate(time.Second)
}

func (u *uses) take() (byID map[string]time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	byID, u.byID = u.byID, nil
	return byID
}

// Run stores last uses, marks the tokens of removed users and deletes those that ended long ago, until ctx ends. removed reports
// whether a user is known to be missing on all conductors.
func (r *Registry) Run(ctx context.Context, removed func(user string) bool, log *slog.Logger) {
	var missing map[string]bool
	for sweep := time.After(ctxtime.ToBeat(sweepInterval)); ; {
		var err error
		select {
		case <-ctx.Done():
			return
		case <-r.uses.wake:
			ctxtime.Sleep(ctx, gatherUses)
			err = r.storeUses(ctx)
		case <-sweep:
			missing, err = r.sweep(ctx, removed, missing)
			sweep = time.After(ctxtime.ToBeat(sweepInterval))
		}
		if err != nil { // the store reports why it takes no writes, and the next use or sweep tries again
			log.Debug("the records of API tokens were not updated", "error", err)
		}
	}
}

func (r *Registry) storeUses(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	used := r.uses.take()
	return r.tokens.Sweep(ctx, func(_ string, t *Token) fact.Verdict {
		if at, ok := used[t.ID]; ok && at.Sub(t.LastUsed) >= useResolution { // else another conductor was first
			t.LastUsed = at
			return fact.Write
		}
		return fact.Keep
	})
}

// sweep returns the creators that are missing now. It marks the tokens of those who were missing in the sweep before too, because a
// file that is being written may lack a user for a moment.
func (r *Registry) sweep(ctx context.Context, removed func(string) bool, missingBefore map[string]bool) (missing map[string]bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	now, missing := time.Now().UTC(), map[string]bool{}
	return missing, r.tokens.Sweep(ctx, func(_ string, t *Token) fact.Verdict {
		user := t.Creator.User
		if t.obsolete(now) {
			return fact.Remove
		}
		if user == "" || !t.OrphanedAt.IsZero() || !removed(user) {
			return fact.Keep
		}
		if missing[user] = true; !missingBefore[user] {
			return fact.Keep
		}
		t.OrphanedAt = now
		return fact.Write
	})
}
