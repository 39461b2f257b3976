// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// Damage is repaired in one of two ways (L9). A damaged file of the log, or a snapshot, is replaced from the state while the store runs
// (renew.go). A damaged state, or an entry that has yet to be applied, restarts the process, whose start repairs the folder (rebuild.go):
// badger cannot be trusted to close after damage, and a start must be able to repair anyway.

// repairs is the state of the search for damage, and of its repair.
type repairs struct {
	s     *Store
	log   *logfile.Log
	snaps *logfile.Snapshots

	plan       *datadir.Repair // what this start repairs; nil = nothing
	begun      atomic.Bool     // Begin no longer returns the damage that is found
	restarting sync.Once
	wake       chan struct{} // capacity 1: a file must be replaced
	state      stateUse
	check      digestCheck

	mu       sync.Mutex // guards the fields below; is never held during IO
	troubles [causes]string
	figures  persistence.Upkeep
	replaced time.Time // when the data was last replaced by that of the others
}

// cause is the part that has a trouble. The more serious come first.
type cause int

const (
	inState    cause = iota // the process is about to restart
	rebuilding              // this start repairs the folder
	inLog
	inSnapshot
	mismatch // the state does not match its digest, and has yet to be judged
	disputed
	digestAbandoned
	causes
)

// note sets the text of a trouble, "" = it has ended. It reports whether the trouble has begun or ended with this.
func (r *repairs) note(c cause, text string) (changed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	changed = (r.troubles[c] == "") != (text == "")
	r.troubles[c] = text
	return changed
}

// end ends a trouble, and returns its text.
func (r *repairs) end(c cause) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	text := r.troubles[c]
	r.troubles[c] = ""
	return text
}

func (r *repairs) has(c cause) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.troubles[c] != ""
}

// trouble returns what is wrong with the data. It touches no file.
func (r *repairs) trouble() persistence.Trouble {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch c := cause(slices.IndexFunc(r.troubles[:], func(text string) bool { return text != "" })); {
	case c < 0:
		return persistence.Trouble{}
	case c < mismatch:
		return persistence.Trouble{Kind: persistence.DataDamaged, Text: r.troubles[c]}
	default:
		return persistence.Trouble{Kind: persistence.DataDisputed, Text: r.troubles[c]}
	}
}

// upkeep returns the figures of scrubs and repairs. It touches no file.
func (r *repairs) upkeep() persistence.Upkeep {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.figures
}

// repaired counts and logs a repair that has ended.
func (r *repairs) repaired(damage string) {
	r.mu.Lock()
	r.figures.Repaired, r.figures.Repairs = time.Now(), r.figures.Repairs+1
	r.mu.Unlock()
	r.s.log.Warn("damaged data has been replaced by a good copy: check the disk", "dir", r.s.cfg.Dir, "damage", damage)
}

// fail handles a failed write or read of the disk, and does not return unless a test has replaced Exit or Restart. Damage is repaired.
// Anything else ends the process: what was acknowledged is in the log, and the next start reads it.
func (s *Store) fail(err error) {
	switch {
	case errors.Is(err, storage.ErrNoRoom): // the store was closed while a write waited for room; the next start replays it
	case isDamage(err) || errors.Is(err, persistence.ErrDamaged):
		s.repairs.restart(datadir.OwnLog, err)
	default:
		s.log.Error("the disk failed: ending at once, because a second try could only pretend to succeed", "dir", s.cfg.Dir, "err", err, "do", datadir.Remedy(err))
		s.cfg.Exit(1)
		if s.Replica != nil {
			go s.Stop(err) // only tests get here; the caller may hold the replica's lock
		}
	}
}

func isDamage(err error) bool { return errors.As(err, new(*datadir.Damage)) }

// halt stops the replica for damage, and reports whether the process has to restart. Otherwise Begin repairs the folder.
func (r *repairs) halt(damage error) bool {
	if !r.begun.Load() {
		r.s.Stop(damage)
		if !r.begun.Load() {
			return false
		}
	}
	if r.note(inState, datadir.Plain(damage)+"; the conductor restarts to repair it") {
		r.s.log.Error("the data is damaged: this conductor restarts to repair it", "dir", r.s.cfg.Dir, "damage", datadir.Plain(damage))
	}
	r.s.Stop(persistence.ErrDamaged)
	return true
}

// damagedState is the storage's OnDamage.
func (s *Store) damagedState(damage error) { s.repairs.restartSoon(datadir.OwnLog, damage) }

// restartSoon is restart for a caller that can answer with an error.
func (r *repairs) restartSoon(from datadir.Source, damage error) {
	if !r.has(inState) && r.halt(damage) {
		go r.restart(from, damage)
	}
}

// restart notes the damage in the folder and replaces the process. It leaves a moment for the answers that are under way, and for
// another member to become the leader.
func (r *repairs) restart(from datadir.Source, damage error) {
	s := r.s
	if !r.has(inState) && !r.halt(damage) {
		return
	}
	r.restarting.Do(func() {
		plan := datadir.Repair{From: from, Found: datadir.Plain(damage), Reached: uint64(s.Applied())}
		if unfinished, _ := s.dir.Repair(); unfinished != nil {
			plan.Attempts = unfinished.Attempts
		}
		go func() { _ = s.Members.Yield() }() // otherwise the others hold an election
		for err := s.dir.NoteRepair(plan); err != nil; err = s.dir.NoteRepair(plan) {
			if s.logged.due("noting damage") {
				s.log.Error("the repair cannot begin, because the data folder cannot be written", "err", err, "do", datadir.Remedy(err))
			}
			if full := errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT); !full || !ctxtime.Sleep(s.life, s.cfg.second) {
				s.cfg.Exit(1)
				return
			}
		}
		ctxtime.Sleep(s.life, s.cfg.second/2)
		s.cfg.Restart()
	})
}

// awaitRestart keeps a store that is closed because of damage from ending the process before it restarts.
func (r *repairs) awaitRestart() {
	if errors.Is(r.s.Stopped(), persistence.ErrDamaged) {
		r.restart(datadir.OwnLog, persistence.ErrDamaged)
	}
}

// damagedEntry handles an entry of the log that cannot be read, and returns raft's error. Raft sends a snapshot in place of one that the
// state holds.
func (r *repairs) damagedEntry(index uint64, damage error) error {
	s := r.s
	switch {
	case !r.begun.Load():
		return damage
	case node.Rev(index) <= s.Applied():
		_ = r.found(inLog, damage)
		return raft.ErrLogNotFound
	case s.port == nil:
		r.restart(datadir.OwnLog, damage)
	default:
		r.restart(datadir.Peers, damage)
	}
	return damage
}

// Large implements Store.
func (s *Store) Large(ref node.Large) (any, error) {
	v, err := s.Replica.Large(ref)
	if isDamage(err) {
		s.repairs.restartSoon(datadir.OwnLog, err)
		return nil, persistence.ErrDamaged
	}
	return v, err
}

// Backup implements Store.
func (s *Store) Backup(w io.Writer) (node.Rev, error) {
	rev, err := s.MarkedBackup(w, datadir.Folder(s.cfg.Dir).Marks())
	return rev, s.repairs.noteCopy(err)
}

// noteCopy takes the result of reading the whole state, and returns it for a caller. The storage has reported its own damage.
func (r *repairs) noteCopy(err error) error {
	if isDamage(err) { // its advice is that for a start
		return fmt.Errorf("%s: %w", datadir.Plain(err), persistence.ErrDamaged)
	}
	if !errors.As(err, new(*state.Mismatch)) || r.has(digestAbandoned) {
		return err
	}
	if r.note(mismatch, err.Error()+"; no backup or snapshot is made of it until the leader has compared all copies") {
		r.s.log.Error("the state does not match its digest", "dir", r.s.cfg.Dir, "found", err)
		hint(r.check.wake)
	}
	return err
}

// abandonDigest gives up a running digest that does not match a state which is known to be right.
func (r *repairs) abandonDigest(ctx context.Context) {
	const text = "the data is right, but its running digest was wrong, and is not used until the next start; report this as a defect of Ferrite"
	r.s.AbandonDigest()
	if r.note(digestAbandoned, text) {
		r.s.log.Error(text, "dir", r.s.cfg.Dir)
	}
	r.note(mismatch, "")
	_, _ = r.s.propose(ctx, &state.Entry{}) // any later entry also removes it from the storage
}
