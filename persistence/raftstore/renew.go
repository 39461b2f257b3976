// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"ferrite/node"
	"ferrite/persistence/datadir"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
)

// A running store has all that its other files hold in its state or in memory, so it replaces them without a restart.

// replaceRetry is the number of seconds between attempts to replace a file.
const replaceRetry = 2

// found begins to replace a file of the log or the snapshot, if err is damage. It returns err.
func (r *repairs) found(in cause, err error) error {
	if isDamage(err) && !r.has(in) {
		r.note(in, datadir.Plain(err)+"; it is being replaced by a new snapshot")
		r.s.log.Error("a file is damaged, and is replaced by a new snapshot", "damage", datadir.Plain(err))
		hint(r.wake)
	}
	return err
}

// replaces does that, until the store closes.
func (r *repairs) replaces(ctx context.Context) {
	for retry := (<-chan time.Time)(nil); ; {
		select {
		case <-ctx.Done():
			return
		case <-r.wake:
		case <-retry:
		}
		retry = nil
		for in, replace := range map[cause]func(context.Context) error{inLog: r.replaceLog, inSnapshot: r.replaceSnapshot} {
			if !r.has(in) {
				continue
			}
			if err := replace(ctx); err != nil {
				retry = time.After(replaceRetry * r.s.cfg.second)
				if ctx.Err() == nil && r.s.logged.due("replacing") {
					r.s.log.Error("the damaged file cannot be replaced yet", "dir", r.s.cfg.Dir, "err", err)
				}
				continue
			}
			r.repaired(r.end(in))
		}
	}
}

func (r *repairs) replaceSnapshot(context.Context) error {
	if err := r.s.compactor.roomForCopy(); err != nil {
		return err
	}
	return r.s.raft.Snapshot().Error()
}

// replaceLog cuts the damaged files off the log, once a snapshot holds their entries. Nothing is lost, so the member keeps its vote.
func (r *repairs) replaceLog(ctx context.Context) error {
	s := r.s
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	through, writing := r.log.Flawed()
	for ; writing; through, writing = r.log.Flawed() {
		if _, err := s.propose(ctx, &state.Entry{}); err != nil {
			return fmt.Errorf("beginning a new file of the log: %w", err)
		}
	}
	if through == 0 { // a cut has removed it meanwhile
		return nil
	}
	if _, err := s.propose(ctx, &state.Entry{}); err != nil && s.Applied() < node.Rev(through) { // the last entry may be one that is never applied
		return err
	}
	if s.compactor.newestSnapshot().Index < through || r.snaps.Scrub(r.paced(ctx)) != nil {
		if err := r.replaceSnapshot(ctx); err != nil {
			return err
		}
	}
	if at := s.compactor.newestSnapshot().Index; at < through {
		return fmt.Errorf("the snapshot ends at entry %d, wanted %d", at, through)
	}
	return s.logs.DeleteRange(0, through)
}

// renewSmallFiles writes the files anew that only a start reads, if they no longer say what this process knows.
func (r *repairs) renewSmallFiles() (failed error) {
	s := r.s
	member := func() (damage, err error) { return s.dir.RenewMemberID(s.id) }
	for _, renew := range []func() (damage, err error){r.renewCurrent, member, s.Members.renewCluster, s.Keys.renewCheck, s.Keys.renewKeys} {
		damage, err := renew()
		if failed = errors.Join(failed, err); damage != nil && err == nil {
			r.repaired(datadir.Plain(damage))
		}
	}
	return failed
}

func (r *repairs) renewCurrent() (damage, err error) {
	c := r.s.compactor
	c.mu.Lock()
	defer c.mu.Unlock()
	return datadir.Renew(r.s.dir.Current(), []byte(filepath.Base(c.store.Dir())+"\n"))
}

func (ms *Members) renewCluster() (damage, err error) {
	if _, damage = ms.s.dir.Cluster(); !isDamage(damage) {
		return nil, damage
	}
	ms.clusterID.mu.Lock()
	defer ms.clusterID.mu.Unlock()
	return damage, ms.s.dir.SetCluster(ms.clusterID.id)
}

// atRest runs renew unless a rotation is under way, which writes the files of the keys itself.
func (kr *Keyring) atRest(renew func() (damage, err error)) (damage, err error) {
	kr.turn.mu.Lock()
	_, _, together := kr.turnRecord()
	rotating := together || kr.turn.key != nil || kr.turn.pinned != ""
	kr.sealing.RLock() // no rotation changes the ring meanwhile
	defer kr.sealing.RUnlock()
	kr.turn.mu.Unlock() // the status of this member needs the lock, and must not wait for the disk
	if rotating {
		return nil, nil
	}
	return renew()
}

func (kr *Keyring) renewCheck() (damage, err error) {
	return kr.atRest(func() (damage, err error) {
		if damage = seal.VerifyFolder(kr.s.dir, kr.s.Codec.Ring); damage == nil || datadir.Remedy(damage) != "" {
			return nil, damage
		}
		return damage, seal.MarkFolder(kr.s.dir, kr.s.Codec.Ring)
	})
}

func (kr *Keyring) renewKeys() (damage, err error) {
	if kr.s.cfg.RenewKeys == nil {
		return nil, nil
	}
	return kr.atRest(func() (damage, err error) { return kr.s.cfg.RenewKeys(kr.s.Codec.Ring.Raw()) })
}
