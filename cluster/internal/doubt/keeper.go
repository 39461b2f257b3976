// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doubt

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/host/wallclock"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/fact"
)

const (
	noteInterval  = time.Minute
	commitTimeout = 10 * time.Second
	commitPause   = time.Second
	// leaderSilence is how long a conductor may be without a leader and still count as running: others may go on without it.
	leaderSilence = 10 * time.Second
)

// Config is what a Keeper needs.
type Config struct {
	Store       persistence.Store
	Folder      datadir.Folder
	Name        string        // of this conductor
	MaxDowntime time.Duration // a longer one is evidence; 0 = none is
	Alone       func() bool   // no other conductor is alive
	Logger      *slog.Logger
}

// Keeper gathers one conductor's evidence, and tells its actors how far the log can be trusted.
type Keeper struct {
	cfg    Config
	wake   chan struct{}
	awake  atomic.Int64 // Unix nanoseconds at which Run was last known to be running
	record *fact.One[Record]

	adding  sync.Mutex             // one change of pending at a time
	pending atomic.Pointer[Record] // findings that are not committed yet; nil = none

	warned, noteFails bool // owned by Run
}

// NewKeeper returns a Keeper. Nothing is read or written until Judge.
func NewKeeper(cfg Config) *Keeper {
	k := &Keeper{cfg: cfg, wake: make(chan struct{}, 1), record: recordIn(cfg.Store)}
	k.awake.Store(wallclock.Now().UnixNano())
	return k
}

// Trust returns what the rules need to know.
func (k *Keeper) Trust() node.Trust {
	k.noticePause()
	r := k.current()
	return node.Trust{Doubt: r.Open(), Restarted: r.Restarted, Down: r.Down, Doubted: r.Doubted}
}

// RestartedAt returns the time of the last start that no peer has confirmed; zero = there was none.
func (k *Keeper) RestartedAt() time.Time { return k.current().RestartedAt }

// Contradicted raises doubt because of what a machine has shown.
func (k *Keeper) Contradicted(n *node.Node, what string) {
	news := &Record{}
	k.note(news, Boot, "node "+cmp.Or(n.Name, n.UUID)+": "+what)
	if k.current().Open() { // the nodes are being compared with their machines already
		news.Doubted = 0
	}
	k.add(news)
}

// PeerAhead raises doubt because another conductor has applied entries that the log lacks.
func (k *Keeper) PeerAhead(found string) {
	news := k.restart(true)
	k.note(news, Ahead, found)
	k.add(news)
}

// current is the record with the pending findings. Those are read first, because they are dropped only after their commit.
func (k *Keeper) current() *Record {
	news := k.pending.Load()
	committed, _ := k.record.Get()
	if news != nil {
		return committed.with(news)
	}
	return committed
}

// add makes findings count at once, and has Run commit them.
func (k *Keeper) add(news *Record) {
	k.adding.Lock()
	k.pending.Store(cmp.Or(k.pending.Load(), &Record{}).with(news))
	k.adding.Unlock()
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// flush commits the pending findings.
func (k *Keeper) flush(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	for news := k.pending.Load(); news != nil; news = k.pending.Load() {
		err := k.record.Update(ctx, func(r *Record, _ bool) (bool, error) {
			*r = *r.with(news)
			return true, nil
		})
		if err != nil {
			return err
		}
		k.adding.Lock()
		k.pending.CompareAndSwap(news, nil)
		k.adding.Unlock()
	}
	return nil
}

func (k *Keeper) interval() time.Duration {
	if k.cfg.MaxDowntime == 0 {
		return noteInterval
	}
	return min(noteInterval, max(k.cfg.MaxDowntime/4, commitPause))
}

// noticePause treats a jump of the wall clock as a start. A virtual machine that is resumed from a snapshot of its memory shows no other
// sign. Running peers would bring the log up to date, so it counts only for a conductor that is alone.
func (k *Keeper) noticePause() {
	was, now := k.awake.Load(), wallclock.Now().UnixNano()
	pause := time.Duration(now-was) - k.interval()
	if pause <= briefDowntime && !k.tooLong(pause) {
		return
	}
	if k.cfg.Alone() && k.hasStakes() {
		news := k.restart(pause > briefDowntime)
		if k.tooLong(pause) {
			k.noteDowntime(news, time.Unix(0, was))
		}
		k.add(news)
	}
	k.awake.Store(now) // last, so that no caller gets past without the findings
}

// Run commits findings, keeps the folder's note and logs doubt, until ctx ends.
func (k *Keeper) Run(ctx context.Context) error {
	for {
		k.noticePause()
		k.awake.Store(wallclock.Now().UnixNano())
		pause := ctxtime.ToBeat(k.interval())
		if k.flush(ctx) != nil { // the store reports why it takes no writes
			pause = commitPause
		}
		k.logChange()
		k.noteRun()
		select {
		case <-ctx.Done():
			k.noticePause()
			k.noteRun()
			return nil
		case <-k.wake:
		case <-time.After(pause):
		}
	}
}

// noteRun notes in the folder that its log is current.
func (k *Keeper) noteRun() {
	if k.pending.Load() != nil || time.Since(k.cfg.Store.LeaderContact()) > leaderSilence {
		return
	}
	err := k.cfg.Folder.NoteRun(time.Now(), uint64(k.cfg.Store.Applied()))
	if err != nil && !k.noteFails {
		k.cfg.Logger.Warn("the time of this run cannot be noted, so an older copy of the data folder would not be recognized", "error", err)
	}
	k.noteFails = err != nil
}

func (k *Keeper) logChange() {
	r := k.current()
	switch {
	case r.Open() && !k.warned:
		k.cfg.Logger.Warn(r.Warning())
	case !r.Open() && k.warned:
		k.cfg.Logger.Info("the doubt about the data folder was lifted", "by", r.LiftedBy)
	}
	k.warned = r.Open()
}
