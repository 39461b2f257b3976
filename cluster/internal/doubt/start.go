// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doubt

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

const (
	// briefDowntime is too short for another state of this log to have finished a deployment.
	briefDowntime = 3 * time.Minute
	// vouchWait is how long a member that was down for long waits to hear that another one ran until recently.
	vouchWait = 5 * time.Second
	vouchPoll = 50 * time.Millisecond
)

// Start is what a conductor knows about its own start.
type Start struct {
	Confirmed bool // a peer that was already serving follows the same log
	// Noted says that the version which ran last under this name keeps the folder's note. Otherwise that version may have run long after it.
	Noted bool
}

// Judge weighs the evidence of a start and commits the result. The local replica must be up to date.
func (k *Keeper) Judge(ctx context.Context, s Start) error {
	if s.Confirmed || !k.hasStakes() {
		return nil
	}
	k.add(k.weigh(ctx, s))
	if err := k.flush(ctx); !errors.Is(err, persistence.ErrDiskLow) { // such a conductor serves readers, and its findings count until it can commit them
		return err
	}
	return nil
}

// hasStakes reports whether an outdated log could do harm: it has nodes, API tokens that may have been revoked, or persons who may
// have been blocked.
func (k *Keeper) hasStakes() bool {
	s := k.cfg.Store
	return s.Len(persistence.KindNode) > 0 || fact.APITokens.Any(s) || fact.Persons.Any(s)
}

// weigh returns the findings of a start that no peer confirms.
func (k *Keeper) weigh(ctx context.Context, s Start) *Record {
	last, found := k.cfg.Folder.LastRun()
	current := found && s.Noted
	down := time.Since(last.At)
	news := k.restart(!current || down < 0 || down > briefDowntime)
	switch applied := uint64(k.cfg.Store.Applied()); {
	case current && last.Copied:
		k.note(news, Copied, fmt.Sprintf("the data folder of %s is a copy of one that was in use at %s", k.cfg.Name, stamp(last.At)))
	case found && applied < last.Rev:
		k.note(news, Rewound, fmt.Sprintf("the log ends at revision %d, but %s had reached %d at %s", applied, k.cfg.Name, last.Rev, stamp(last.At)))
	case !current:
	case !k.tooLong(down):
		news.LastRan = last.At
	case !k.vouchedFor(ctx):
		k.noteDowntime(news, last.At)
	}
	return news
}

// restart returns the findings that every unconfirmed start has.
func (k *Keeper) restart(long bool) *Record {
	news := &Record{Restarted: k.cfg.Store.Applied() + 1, RestartedAt: time.Now().UTC()}
	if long {
		news.Down = news.Restarted
	}
	return news
}

// note adds evidence to findings.
func (k *Keeper) note(news *Record, kind Kind, text string) {
	news.Doubted = k.cfg.Store.Applied() + 1
	news.Evidence = append(news.Evidence, Evidence{Kind: kind, Conductor: k.cfg.Name, At: time.Now().UTC(), Text: text})
}

func (k *Keeper) noteDowntime(news *Record, lastRan time.Time) {
	k.note(news, Downtime, fmt.Sprintf("%s last ran at %s, which is more than %s ago (max_downtime)", k.cfg.Name, stamp(lastRan), k.cfg.MaxDowntime))
}

func (k *Keeper) tooLong(down time.Duration) bool {
	return k.cfg.MaxDowntime > 0 && down > k.cfg.MaxDowntime
}

// vouchedFor reports whether another member that starts now has run recently. The log then has all that this member missed, as when one
// host was broken for a week before a power cut.
func (k *Keeper) vouchedFor(ctx context.Context) bool {
	if k.cfg.Alone() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, vouchWait)
	defer cancel()
	for k.tooLong(time.Since(Read(k.cfg.Store).LastRan)) {
		if !ctxtime.Sleep(ctx, vouchPoll) {
			return false
		}
	}
	return true
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
