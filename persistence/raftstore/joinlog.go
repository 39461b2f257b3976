// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence"
)

// joinLog waits until this member is part of a log with a leader, and has caught up. It logs what it waits for.
func (s *Store) joinLog(servers []raft.Server) error {
	if len(servers) == 1 { // a sole member need not wait for an election timeout
		s.electNow()
	}
	had := s.known > 0
	tell := time.NewTicker(5 * time.Second)
	defer tell.Stop()
	for {
		if err := s.Members.fatalIncompatibility(); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(s.life, 250*time.Millisecond)
		_, err := s.ReadIndex(ctx)
		cancel()
		if err == nil && s.Members.isMember() {
			if had {
				s.Members.meet()
			}
			return s.Members.fatalIncompatibility()
		}
		if stop := s.Stopped(); stop != nil {
			return stop
		}
		select {
		case <-s.life.Done():
			return persistence.ErrClosed
		case why := <-s.Members.refused:
			if !s.Members.isMember() {
				return errors.New(why)
			}
		case <-s.cfg.Net.Stop:
			return fmt.Errorf("the log: stopped while waiting for it: %s", s.Members.WaitsFor())
		case <-tell.C:
			if s.Members.incompatible.has(otherCluster) {
				s.Members.meet() // a member without a vote calls no voter, so it would count those of the other cluster as its own
			}
			if why := s.Members.WaitsFor(); s.logged.due(why) {
				s.log.Warn("waiting for the log", "for", why)
			}
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// electNow has this member begin an election.
func (s *Store) electNow() {
	req := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	if err := s.network.TimeoutNow(s.id, raft.ServerAddress(s.id), req, &raft.TimeoutNowResponse{}); err != nil {
		s.log.Debug("no early election", "err", err)
	}
}

func (ms *Members) isMember() bool { return ms.has(ms.s.id) }

// has reports whether the log has a member of that id. A store that waits for its repair has no log.
func (ms *Members) has(id raft.ServerID) bool {
	if ms.s.raft == nil {
		return false
	}
	return slices.ContainsFunc(ms.s.raft.GetConfiguration().Configuration().Servers, func(m raft.Server) bool { return m.ID == id })
}
