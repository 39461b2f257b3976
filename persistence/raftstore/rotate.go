// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
)

// Key rotation: the new key is added to the key file. From then on it encrypts, and both decrypt. Every record sealed
// with the old key is resealed, the log is truncated at a new snapshot, and the old key is dropped. Meanwhile
// key.rotation holds each key sealed with the other, so that the folder opens with either and a restart resumes.
//
// A resealed record keeps its revision and ids, so it causes no conflict and no notification.

// ErrRotating says that the key is being rotated already.
var ErrRotating = errors.New("the cluster key is being rotated already: wait for its end")

// Rotation is the progress of a cluster key rotation.
type Rotation struct {
	Current string   // fingerprint of the key that seals
	From    string   // of the key that is being replaced; "" = no rotation is under way
	Sealed  int      // records sealed again since the process started
	Left    int      // records still to do, as of the last scan
	Problem string   // why the rotation is stalled
	Phase   string   // replicated log only: one of the phases of turnRecord; "" = none
	To      string   // likewise: of the key that takes From's place
	Keys    []string // of all that are known here, Current first
}

// rotating is a rotation under way.
type rotating struct {
	busySince atomic.Pointer[time.Time] // nil = there is none, or it waits for the operator to drop the old key

	mu     sync.Mutex // guards the fields below, and changes of the ring
	status Rotation
	key    []byte // the new one; nil = none under way
	old    []byte
	pinned string // replicated log only: fingerprint of the new key, once it is in the folder
}

func (r *rotating) setBusy(busy bool) {
	if busy {
		r.busySince.CompareAndSwap(nil, new(time.Now()))
	} else {
		r.busySince.Store(nil)
	}
}

// RotatingFor returns how long this process has seen a rotation, or the dropping of the old key, go on; 0 = neither
// does. It never waits for the disk.
func (kr *Keyring) RotatingFor() time.Duration {
	since := kr.turn.busySince.Load()
	if since == nil {
		return 0
	}
	return time.Since(*since)
}

// resealPause follows a failure.
const resealPause = 2 * time.Second

// Rotation returns the progress of a rotation.
func (kr *Keyring) Rotation() Rotation {
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	r := kr.turn.status
	r.Keys = kr.s.Codec.Ring.Fingerprints()
	r.Current = r.Keys[0]
	if kr.s.port == nil {
		return r
	}
	if t, _, ok := kr.turnRecord(); ok {
		r.Phase, r.From, r.To = t.Phase, t.From, t.To
	}
	return r
}

// Rotate starts a rotation of the cluster key. When it returns nil, the folder holds the new key and a restart resumes the rotation.
// Rotation reports its completion.
func (kr *Keyring) Rotate(key []byte) error {
	fresh, err := seal.NewKey(key)
	if err != nil {
		return err
	}
	if err := errors.Join(kr.s.Stopped(), kr.s.life.Err()); err != nil {
		return err
	}
	if kr.s.port != nil {
		return errors.New("the key of a conductor that may have others is rotated by RotateTogether")
	}
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	if kr.turn.key != nil {
		return ErrRotating
	}
	present := kr.s.Codec.Ring.Keys()[0]
	if fresh.Fingerprint == present.Fingerprint {
		return fmt.Errorf("the key with fingerprint %s is the present one: wanted a new key", fresh.Fingerprint)
	}
	if err := kr.keep(key); err != nil {
		return err
	}
	if err := seal.BeginRotation(kr.s.dir, present.Raw, key, false); err != nil {
		return fmt.Errorf("the rotation of the cluster key has not begun: %w", err)
	}
	kr.useRing(fresh, present)
	kr.tellInUse(kr.s.Codec.Ring, present.Fingerprint)
	kr.turn.setBusy(true)
	kr.turn.old, kr.turn.key = present.Raw, key
	kr.turn.status.From = present.Fingerprint
	kr.s.background.Go(kr.rotate)
	return nil
}

// rotate works until the old key is dropped, or the store ends.
func (kr *Keyring) rotate() {
	for {
		err := kr.turnKey(kr.s.life)
		if err == nil || kr.s.life.Err() != nil {
			return
		}
		kr.s.log.Warn("the rotation of the cluster key waits", "error", err)
		kr.turn.mu.Lock()
		kr.turn.status.Problem = err.Error()
		kr.turn.mu.Unlock()
		select {
		case <-kr.s.life.Done():
			return
		case <-time.After(resealPause):
		}
	}
}

func (kr *Keyring) turnKey(ctx context.Context) error {
	kr.turn.mu.Lock()
	key, old := kr.turn.key, kr.turn.old
	from := kr.turn.status.From
	kr.turn.mu.Unlock()
	if err := kr.keep(key); err != nil { // releases up to 0.5.0 began a rotation without that
		return err
	}

	// Transactions sealed with the old key were queued before this entry, so they are applied once it is.
	if _, err := kr.s.propose(ctx, &state.Entry{Reseal: true}); err != nil {
		return err
	}
	for {
		n, err := kr.resealAll(ctx)
		if err != nil {
			return err
		}
		if n == 0 {
			break
		}
	}
	if err := kr.s.cutLog(); err != nil {
		return fmt.Errorf("cutting the log: %w", err)
	}
	if err := kr.keep(key); err != nil { // somebody may have put the former file back
		return err
	}
	only, err := seal.NewRing(key)
	if err != nil {
		return err
	}
	if _, rev, ok := kr.turnRecord(); ok { // left over from when the log had peers
		if _, err := kr.s.propose(ctx, &state.Entry{Conds: []persistence.Cond{{Key: state.RotationKey, Rev: rev}}, Dels: []persistence.Key{state.RotationKey}}); err != nil {
			return err
		}
	}
	if err := seal.MarkFolder(kr.s.dir, only); err != nil {
		return err
	}
	if kr.s.cfg.DropKey != nil {
		kr.s.cfg.DropKey(old, key)
	}
	if err := seal.EndRotation(kr.s.dir); err != nil {
		return err
	}
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	kr.s.Codec.Ring.Use(only.Keys()...)
	kr.tellInUse(only)
	kr.turn.setBusy(false)
	kr.turn.key, kr.turn.old = nil, nil
	kr.turn.status.From, kr.turn.status.Left, kr.turn.status.Problem = "", 0, ""
	kr.s.log.Info("the cluster key is rotated: nothing is encrypted with the old one any more", "key", only.Fingerprints()[0], "old", from, "records", kr.turn.status.Sealed)
	return nil
}

// resealAll walks over all records once, and returns how many were sealed with another key than the present one.
func (kr *Keyring) resealAll(ctx context.Context) (int, error) {
	present := kr.s.Codec.Ring.Fingerprints()[0]
	found, err := kr.s.SealedOtherwise(present)
	if err != nil {
		return 0, err
	}
	for left := found; len(left) > 0; {
		kr.turn.mu.Lock()
		kr.turn.status.Left = len(left)
		kr.turn.mu.Unlock()
		var e *state.Entry
		if e, left, err = kr.s.ResealEntry(left); err != nil {
			return 0, err
		}
		if _, err := kr.s.propose(ctx, e); err != nil {
			return 0, err
		}
		kr.turn.mu.Lock()
		kr.turn.status.Sealed += len(e.Puts)
		kr.turn.mu.Unlock()
	}
	return len(found), nil
}

// cutLog replaces the snapshot, and drops the log up to the new one, so that no data sealed with the old key remains.
func (s *Store) cutLog() error {
	s.reloading.Lock()
	defer s.reloading.Unlock()
	usual := s.raft.ReloadableConfig()
	short := usual
	short.TrailingLogs = 0
	if err := s.raft.ReloadConfig(short); err != nil {
		return err
	}
	err := s.raft.Snapshot().Error()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		err = nil
	}
	return errors.Join(err, s.raft.ReloadConfig(usual))
}
