// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package people

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence/fact"
)

const (
	upkeepInterval = 5 * time.Second
	sweepInterval  = 10 * time.Minute
	commitTimeout  = 10 * time.Second

	// keepEnded is how long a record outlives the person's credentials, so that an admin can still block that person by name.
	keepEnded = 30 * 24 * time.Hour

	maxLate       = 1000 // sign-ins that wait for a quorum
	maxRulesBytes = 64 << 10
)

// digests is the record of policy.Grants.Digest, by conductor.
type digests map[string]string

// Digests returns the digest of the rules that each conductor has reported last. The caller must not change them.
func (r *Registry) Digests() map[string]string {
	all, _ := r.rules.Get()
	return *all
}

// Upkeep is what Run needs of its conductor.
type Upkeep struct {
	Self       string
	Conductors func() []string // all that are registered
	Digest     func() string   // of the rules that this one has now
	Lasts      time.Duration   // how long after a sign-in any credential works
	Log        *slog.Logger
}

// Run records late sign-ins, reports this conductor's rules and deletes old records, until ctx ends. While nothing changes, it commits nothing.
func (r *Registry) Run(ctx context.Context, u Upkeep) {
	var swept time.Time
	for warned := false; ; {
		unconfirmed := r.Unconfirmed()
		if unconfirmed && !warned {
			u.Log.Warn("the data was restored or may be old, so blocks of persons may be lost",
				"next", `repeat the blocks that "ferrite person blocks" lacks, then run "ferrite person confirm"`)
		}
		warned = unconfirmed
		bounded, cancel := context.WithTimeout(ctx, commitTimeout)
		err := errors.Join(r.writeLate(bounded), r.createBlocks(bounded), r.reportRules(bounded, u))
		if time.Since(swept) >= sweepInterval {
			swept = time.Now()
			err = errors.Join(err, r.sweep(bounded, swept.Add(-u.Lasts).Add(-keepEnded)))
		}
		cancel()
		if err != nil { // the store reports why it takes no writes, and the next round tries again
			u.Log.Debug("the records of persons were not updated", "error", err)
		}
		if !ctxtime.Sleep(ctx, ctxtime.ToBeat(upkeepInterval)) {
			return
		}
	}
}

func (r *Registry) createBlocks(ctx context.Context) error {
	if _, exists := r.blocks.Get(); exists {
		return nil
	}
	return r.changeBlocks(ctx, func(*blockList) error { return nil })
}

func (r *Registry) reportRules(ctx context.Context, u Upkeep) error {
	own := u.Digest()
	if reported, ok := r.Digests()[u.Self]; ok && reported == own {
		return nil
	}

	return r.rules.Update(ctx, func(all *digests, _ bool) (bool, error) {
		if *all == nil {
			*all = digests{}
		}
		registered := u.Conductors()
		maps.DeleteFunc(*all, func(name, _ string) bool { return !slices.Contains(registered, name) })
		(*all)[u.Self] = own
		return true, nil
	})
}

// sweep deletes records whose sign-in was before a time. Blocks do not need them.
func (r *Registry) sweep(ctx context.Context, before time.Time) error {
	return r.persons.Sweep(ctx, func(_ string, rec *Record) fact.Verdict {
		if rec.SignedIn.Before(before) {
			return fact.Remove
		}
		return fact.Keep
	})
}

// lateSignIns are those that the log has not taken yet, the newest of each person.
type lateSignIns struct {
	mu   sync.Mutex        // guards byID
	byID map[string]SignIn // nil = none
}

func (l *lateSignIns) add(s SignIn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byID == nil {
		l.byID = map[string]SignIn{}
	}
	id := s.Person().ID()
	old, waits := l.byID[id]
	hasRoom := waits || len(l.byID) < maxLate
	if hasRoom && !old.SignedIn.After(s.SignedIn) {
		l.byID[id] = s
	}
}

func (l *lateSignIns) take() (byID map[string]SignIn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	byID, l.byID = l.byID, nil
	return byID
}

func (r *Registry) writeLate(ctx context.Context) (failure error) {
	for _, s := range r.late.take() {
		if failure == nil { // the others would wait for the same log
			if err := r.write(ctx, s, true); !errors.Is(err, ErrNoRoom) {
				failure = err
			}
		}
		if failure != nil {
			r.late.add(s)
		}
	}
	return failure
}
