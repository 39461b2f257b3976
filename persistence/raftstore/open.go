// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
)

// startTime bounds the start: election and replay of the log's tail.
const startTime = time.Minute

// So many of the newest entries, and of their bytes, stay in memory because they are read right after they are written.
const (
	recentEntries = 256
	recentBytes   = 4 << 20
)

// Open takes the data folder and returns the store when there is a leader and it has applied the whole log. It refuses a folder in
// use, a wrong cluster key, another conductor's folder and damage that it cannot repair, each by name.
func Open(cfg Config) (*Store, error) {
	s, err := Begin(cfg)
	if err != nil {
		return nil, err
	}
	if err := s.Join(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Begin is the first half of Open: it returns when the local copy can be read, without waiting for other members. Held reports whether the
// copy holds anything.
func Begin(cfg Config) (*Store, error) {
	cfg, err := cfg.defaults()
	if err != nil {
		return nil, err
	}
	if err := cfg.Net.trusted(cfg.Name); err != nil {
		return nil, err
	}
	s, err := lockAndOpen(cfg)
	if err != nil && cfg.Net != nil {
		_ = cfg.Net.Listener.Close()
	}
	return s, err
}

func lockAndOpen(cfg Config) (*Store, error) {
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, datadir.CannotOpen("data folder", cfg.Dir, err)
	}
	lock, err := cfg.Claim.Use(cfg.Dir)
	if err != nil {
		return nil, err
	}
	s, err := (&rebuild{cfg: cfg, dir: datadir.Folder(cfg.Dir)}).open()
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	s.lock = lock
	return s, nil
}

// newStore returns a store that has opened nothing yet, and the codec for its records.
func newStore(cfg Config) (*Store, *state.Codec, error) {
	ring, err := seal.NewRing(cfg.Key)
	if err != nil {
		return nil, nil, err
	}
	s := &Store{cfg: cfg, dir: datadir.Folder(cfg.Dir), log: cfg.Logger, loaded: make(chan struct{}), process: rand.Uint64()} // distinguishes processes
	s.Keys, s.Members = &Keyring{s: s}, &Members{s: s, refused: make(chan string, 1), ahead: make(chan string, mostAhead)}
	s.compactor, s.lookNow = newCompactor(s), make(chan struct{}, 1)
	s.repairs.s, s.repairs.wake, s.repairs.check.wake = s, make(chan struct{}, 1), make(chan struct{}, 1)
	s.elections.reloading = &s.reloading
	s.Versions = newVersions(s)
	s.rounds.run, s.leaderRounds.run = s.round, s.readRound
	s.life, s.end = context.WithCancel(context.Background())
	return s, state.NewCodec(ring), nil
}

func (s *Store) begin(c *state.Codec) error {
	if err := errors.Join(s.dir.CheckWhole(), s.cfg.disk().Check()); err != nil {
		return err
	}
	if err := s.Keys.takeKeys(c.Ring); err != nil {
		return err
	}
	if err := seal.CheckFolder(s.dir, c.Ring); err != nil {
		return err
	}
	s.minFree = s.cfg.disk().Watermark()
	s.checkDisk()
	var err error
	if s.id, err = s.dir.MemberID(s.cfg.Name, !s.mayFound()); err != nil { // before there is a log
		return err
	}
	if err := os.MkdirAll(s.dir.Log(), 0o700); err != nil {
		return datadir.CannotOpen("log", s.dir.Log(), err)
	}
	s.written = s.dir.LastWritten()
	hlog := logfile.NewLogger(s.log)
	w, err := logfile.OpenQuickly(s.dir.Log(), hlog)
	if err != nil {
		return datadir.CannotOpen("log", s.dir.Log(), err)
	}
	var files logfile.Store = w
	if s.cfg.wrap != nil {
		files = s.cfg.wrap(w)
	}
	s.logs = logfile.FailStop{Store: s.watchLog(files), Fail: s.fail, Damaged: s.repairs.damagedEntry, Apart: s.diverged}
	snaps, err := logfile.OpenSnapshots(s.cfg.Dir, hlog)
	if err != nil {
		return datadir.CannotOpen("snapshots", s.dir.Snapshots(), err)
	}
	s.compactor.snaps, s.repairs.log, s.repairs.snaps = snaps, w, snaps
	snaps.OnDamage = func(err error) { _ = s.repairs.found(inSnapshot, err) }
	w.OnRenewal(func(damage error) { s.repairs.repaired(datadir.Plain(damage)) })
	if err := s.Members.loadClusterID(snaps); err != nil {
		return err
	}
	if err := s.openState(c, snaps); err != nil {
		return err
	}
	if err := w.CheckFrom(uint64(s.known) + 1); err != nil { // raft panics if it cannot read what it is to apply
		return datadir.CannotOpen("log", s.dir.Log(), err)
	}
	rc := raftConfig(s.id, hlog)
	if n := s.cfg.Net; n != nil && n.Patience > 0 {
		rc.HeartbeatTimeout, rc.ElectionTimeout, rc.LeaderLeaseTimeout = n.Patience, n.Patience, n.Patience
	}
	if s.cfg.Net != nil {
		s.probeDisk(s.stalls.probe) // the first election must already allow for a slow disk
	}
	if err := s.startRaft(w.Outlined(s.logs, uint64(s.known)), snaps, rc); err != nil {
		return err
	}
	if err := s.dir.Sync(); err != nil {
		return err
	}
	s.committer = newCommitter(s)
	<-s.loaded
	if err := s.Stopped(); err != nil {
		return ofState(err)
	}
	if s.repairs.begun.Store(true); isDamage(s.Stopped()) { // it was found in this moment
		return ofState(s.Stopped())
	}
	s.background.Go(func() { <-s.life.Done(); s.repairs.awaitRestart() })
	s.background.Go(func() { s.repairs.replaces(s.life) })
	if s.port != nil {
		s.port.begin()
		s.background.Go(func() { s.Members.care(s.life) })
		s.background.Go(func() { s.tellLeaders(s.life) })
	}
	s.checkDisk()
	s.background.Go(func() { s.keep(s.life) })
	s.background.Go(func() { s.compactor.run(s.life) })
	return nil
}

// Held reports whether there was anything in the local copy when it was opened, and when it was written last: a new or repaired one
// is filled gradually, and must not be mistaken for the state of the cluster (R5).
func (s *Store) Held() (written time.Time, held bool) {
	return s.written, s.known > 0 && s.repairs.plan == nil
}

// Join is the second half of Open: it waits for the peers that the log needs. After an error the caller must close the store.
func (s *Store) Join() error {
	err := s.lead()
	if err == nil {
		err = s.repairs.finish()
	}
	if err != nil {
		s.end()
		return err
	}
	switch {
	case s.port != nil:
		s.Keys.turnAtStart()
		s.background.Go(func() { s.Keys.turnTogether(s.life) })
	case s.Keys.turn.key != nil:
		s.log.Warn("the rotation of the cluster key continues", "from", s.Keys.turn.status.From, "to", s.Codec.Ring.Fingerprints()[0])
		s.background.Go(s.Keys.rotate)
	}
	s.background.Go(func() { s.Keys.sealExposed(s.life) })
	s.background.Go(func() { s.expireTombstones(s.life) })
	s.background.Go(func() { s.expireHolds(s.life) })
	s.background.Go(func() { s.migrate(s.life) })
	s.background.Go(func() { s.repairs.scrubs(s.life) })
	s.background.Go(func() { s.repairs.compares(s.life) })
	s.open.Store(true)
	s.log.Info("store open", "dir", s.cfg.Dir, "name", s.cfg.Name, "incarnation", s.cfg.Incarnation, "applied", s.Applied(),
		"nodes", s.Len(persistence.KindNode), "outbox", s.Stats().OutboxDepth)
	return nil
}

// raftConfig has the settings that were measured (design of the log: failover in about a second, commits seen by
// followers within milliseconds).
func raftConfig(id raft.ServerID, log *logfile.Logger) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = id
	c.HeartbeatTimeout = 500 * time.Millisecond
	c.ElectionTimeout = 500 * time.Millisecond
	// A leader steps down after this long without a majority. It is the longest time that raft allows, because after
	// a follower's death the majority depends on one that is busy with the takeover. No read relies on the lease (R1).
	c.LeaderLeaseTimeout = c.HeartbeatTimeout
	c.CommitTimeout = 5 * time.Millisecond
	c.MaxAppendEntries = 512
	c.BatchApplyCh = true
	c.NoSnapshotRestoreOnStart = true
	c.SnapshotThreshold = math.MaxUint64 // the compactor decides, by bytes: a snapshot copies all live data
	c.TrailingLogs = 100_000
	c.NoLegacyTelemetry = true
	c.Logger = log
	return c
}

// mayFound reports whether an empty folder begins a new log.
func (s *Store) mayFound() bool { return s.cfg.Net == nil || s.cfg.Net.Bootstrap }

// startRaft bootstraps a new log with this member as its only voter, unless it joins an existing log, and starts raft.
func (s *Store) startRaft(logs logfile.Store, snaps raft.SnapshotStore, c *raft.Config) error {
	addr := raft.ServerAddress(s.id)
	var trans raft.Transport
	if s.cfg.Net == nil {
		_, s.trans = raft.NewInmemTransport(addr)
		trans = s.trans
	} else {
		s.port = newPort(s)
		s.network = newTransport(s.port, c)
		trans = s.network
	}
	last, err := s.logs.LastIndex()
	if err != nil {
		return fmt.Errorf("the log in %s: %w", s.dir.Log(), err)
	}
	if list, err := snaps.List(); err != nil {
		return err
	} else if last == 0 && len(list) == 0 && s.mayFound() {
		// A start that died between the two writes of a bootstrap has left a term and no membership: begin again.
		if err := s.logs.SetUint64([]byte(termKey), 0); err != nil {
			return err
		}
		servers := raft.Configuration{Servers: []raft.Server{{ID: c.LocalID, Address: addr}}}
		if err := raft.BootstrapCluster(c, s.logs, s.logs, snaps, trans, servers); err != nil {
			return fmt.Errorf("starting a new log: %w", err)
		}
		s.Versions.founded.Store(true)
	}
	var running atomic.Pointer[raft.Raft] // raft reads its log before it is returned
	committed := func() node.Rev {
		if r := running.Load(); r != nil {
			return max(s.Applied(), node.Rev(r.CommitIndex()))
		}
		return s.Applied()
	}
	recent := logfile.NewRecent(leanLog{&roomyLog{Store: timedLog{logs, &s.elections}, s: s}, committed}, recentEntries, recentBytes)
	votes := timedLog{s.logs, &s.elections}
	if s.raft, err = raft.NewRaft(c, fsm{s}, recent, votes, watchedSnapshots{roomySnapshots{s.watchSnapshots(snaps), s}, s}, trans); err != nil {
		return fmt.Errorf("the log in %s: %w", s.dir.Log(), err)
	}
	s.elections.attach(s.raft)
	s.observeRoles()
	running.Store(s.raft)
	if s.port != nil {
		s.port.of.Store(s.raft)
	}
	return nil
}
