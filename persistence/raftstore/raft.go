// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/internal/broadcast"
	"ferrite/persistence/logfile"
	"ferrite/persistence/state"
)

// Store is the Store of a conductor: hashicorp/raft as the log, raft-wal as its file, badger as the state machine. Without
// Config.Net it is a raft of one voter on a transport without a port.
type Store struct {
	*state.Replica
	Keys     *Keyring  // the cluster key, and its rotation
	Members  *Members  // raft membership
	Versions *Versions // the cluster version

	cfg       Config
	dir       datadir.Folder
	log       *slog.Logger
	raft      *raft.Raft
	reloading sync.Mutex // is held while raft's settings are changed
	elections electionTimer
	logs      logfile.Store
	id        raft.ServerID
	process   uint64               // random, of this process's store
	trans     *raft.InmemTransport // nil = port
	network   *transport           // likewise
	port      *port                // nil = standalone
	leader    upstream
	witness   witness
	rollCalls rollCalls
	committer *committer
	compactor *compactor
	rounds    rounds
	// leaderRounds answer other members' read indexes.
	leaderRounds rounds
	lock         *os.File
	loaded       chan struct{} // closed when the state is in memory
	known        node.Rev      // the applied revision when the state was opened
	written      time.Time     // when the log was written last before this process; zero = never

	roleChanged broadcast.Event // the leader or this member's role has changed
	activity    broadcast.Event // the same, or the log has grown, or a message to a member has failed

	repairs repairs
	stalls  stalls

	logged logOnce
	open   atomic.Bool // startup has finished

	led        atomic.Pointer[time.Time] // when it was last seen to lead
	proven     atomic.Pointer[time.Time] // when it last saw that the log can commit; nil = it has not joined, or has no port
	term       atomic.Uint64             // the newest term that openTerm has opened
	entryBytes atomic.Uint64             // of the entries applied since the start
	minFree    uint64                    // the least watermark of the disk, in bytes
	diskFree   atomic.Uint64             // bytes, as last seen
	low        atomic.Bool               // the disk is below its watermark
	full       atomic.Bool               // the disk is below its floor
	fullApart  atomic.Bool               // raft's connections are closed for that reason
	refused    atomic.Pointer[shortage]  // the last write that did not fit; nil = none
	lookNow    chan struct{}             // capacity 1: the disk should be checked
	life       context.Context
	end        context.CancelFunc
	background sync.WaitGroup
	closing    sync.Once
	closeErr   error
}

var _ persistence.Store = (*Store)(nil)

// lead waits until we lead and the log is applied. A single voter need not wait for the election timeout: it starts an election at once.
func (s *Store) lead() error {
	servers := s.raft.GetConfiguration().Configuration().Servers
	if len(servers) > 0 && !slices.ContainsFunc(servers, func(m raft.Server) bool { return datadir.MemberName(m.ID) == s.cfg.Name }) {
		var names []string
		for _, m := range servers {
			names = append(names, datadir.MemberName(m.ID))
		}
		return fmt.Errorf("the data folder %s belongs to conductor %q, not to %q: give that name or another folder", s.cfg.Dir, strings.Join(names, ", "), s.cfg.Name)
	}
	if len(servers) > 0 && !slices.ContainsFunc(servers, func(m raft.Server) bool { return m.ID == s.id }) {
		return fmt.Errorf("%s says that this conductor is %q in the log, which knows it as %q: the file is missing or damaged; write that name into it", s.dir.MemberFile(), s.id, datadir.IDOf(servers, s.cfg.Name))
	}
	if s.port != nil {
		if err := s.joinLog(servers); err != nil {
			return err
		}
		s.proven.Store(new(time.Now()))
		s.background.Go(func() { s.prove(s.life) })
		s.background.Go(func() { s.releaseCallers(s.life) })
		return nil
	}
	if len(servers) > 1 {
		return fmt.Errorf("the data folder %s is that of a member of a log of %d: start with --gossip-listen and --join as before, or make it a log of its own by \"ferrite cluster recover\"", s.cfg.Dir, len(servers))
	}
	addr := raft.ServerAddress(s.id)
	_, starter := raft.NewInmemTransport("starter of " + addr)
	starter.Connect(addr, s.trans)
	defer starter.DisconnectAll()
	req := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	if err := starter.TimeoutNow(s.id, addr, req, &raft.TimeoutNowResponse{}); err != nil {
		s.log.Debug("no early election", "err", err)
	}
	ctx, cancel := context.WithTimeout(s.life, startTime)
	defer cancel()
	for {
		_, err := s.ReadIndex(ctx)
		if err == nil {
			return nil
		}
		if !errors.Is(err, persistence.ErrNoQuorum) {
			return fmt.Errorf("the log in %s: %w", s.dir.Log(), err)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the log in %s found no leader within %s: %w", s.dir.Log(), startTime, err)
		case <-time.After(2 * time.Millisecond):
		}
	}
}

// LeaderContact implements Store. Contact is of no use to a member whose disk hangs, so it counts only once the member has caught up again.
func (s *Store) LeaderContact() time.Time {
	if h := s.stalls.absent.Load(); h != nil {
		return h.Since
	}
	if s.leading() {
		now := time.Now()
		s.led.Store(&now)
		return now
	}
	heard := s.raft.LastContact()
	if led := s.led.Load(); led != nil && led.After(heard) { // it led until a moment ago
		return *led
	}
	return heard
}

// Voters are the names of the members that vote.
func (ms *Members) Voters() (out []string) {
	for _, id := range ms.s.voters() {
		out = append(out, datadir.MemberName(id))
	}
	return out
}

// Role implements Store.
func (s *Store) Role() (leader string, voter, isLeader bool) {
	_, id := s.raft.LeaderWithID()
	if s.isolated() { // raft's main loop may hang, and would then never forget the leader
		id = ""
	}
	for _, m := range s.raft.GetConfiguration().Configuration().Servers {
		voter = voter || m.ID == s.id && m.Suffrage == raft.Voter
	}
	return datadir.MemberName(id), voter, s.leading()
}

// Close implements Store: what was submitted is settled first.
func (s *Store) Close() error {
	s.closing.Do(func() { s.closeErr = s.release() })
	return s.closeErr
}

// release undoes a complete or partial Open.
func (s *Store) release() error {
	var errs []error
	if s.committer != nil {
		s.committer.close(5 * time.Second)
	}
	if s.raft != nil {
		if err := s.Members.Yield(); err != nil { // else peers wait for a timeout
			s.log.Debug("no other member leads the log yet", "err", err)
		}
	}
	s.end()
	if s.port != nil {
		s.port.end()
	}
	if s.raft != nil {
		errs = append(errs, s.raft.Shutdown().Error())
	}
	if s.port != nil {
		s.leader.close()
		s.port.close()
	} else if s.cfg.Net != nil {
		_ = s.cfg.Net.Listener.Close()
	}
	s.background.Wait()
	if s.Replica != nil {
		errs = append(errs, s.Shut())
	}
	if s.logs != nil {
		errs = append(errs, s.logs.Close())
	}
	s.stalls.end()
	if s.lock != nil {
		errs = append(errs, s.lock.Close())
	}
	return errors.Join(errs...)
}
