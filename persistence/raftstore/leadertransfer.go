// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence/datadir"
)

// Yield transfers leadership to another member if this one is the leader.
func (ms *Members) Yield() error {
	if ms.s.port == nil || !ms.s.leading() {
		return nil
	}
	failed, err := unlessHung(context.Background(), ms.s, func() error {
		if heir := ms.heir.Load(); heir != nil {
			return ms.s.raft.LeadershipTransferToServer(heir.ID, heir.Address).Error()
		}
		return ms.s.raft.LeadershipTransfer().Error()
	})
	return errors.Join(failed, err)
}

// chooseHeir returns the sound voter with the longest log if another voter is disabled or drained, because raft
// might choose that one; nil otherwise. A drained one is the last resort.
func (ms *Members) chooseHeir(servers []raft.Server, at map[string]MemberStatus) *raft.Server {
	var heir, drained *raft.Server
	var longest node.Rev
	needed := false
	for _, m := range servers {
		st, answers := at[datadir.MemberName(m.ID)]
		otherVoter := m.Suffrage == raft.Voter && m.ID != ms.s.id
		switch {
		case !otherVoter || !answers || st.ID != string(m.ID):
		case st.Trouble.Disables():
			needed = true
		case ms.s.cfg.Net.Drained != nil && ms.s.cfg.Net.Drained(st.Name):
			needed = true
			drained = &m
		case st.Last >= longest:
			heir, longest = &m, st.Last
		}
	}
	if !needed {
		return nil
	}
	return cmp.Or(heir, drained)
}

// HandOver transfers leadership before this member stops. A sole voter also hands over its vote (L5), or writes would stop until it
// returns. For the few milliseconds in which both vote, both are needed.
func (ms *Members) HandOver(ctx context.Context) error {
	if ms.s.port == nil || !ms.s.leading() {
		return nil
	}
	next, ok := ms.successor(ctx)
	if !ok {
		return ms.Yield()
	}
	ms.handing.Store(true) // prevents the vote from being revoked meanwhile
	defer ms.handing.Store(false)
	ms.s.log.Info("the only voter ends: its vote goes to another conductor", "name", next.Name)
	id, at := raft.ServerID(next.ID), raft.ServerAddress(next.ID)
	if err := ms.s.raft.AddVoter(id, at, 0, handTime).Error(); err != nil {
		return err
	}
	if err := ms.s.raft.LeadershipTransferToServer(id, at).Error(); err != nil {
		return err
	}
	for end := time.Now().Add(handTime); time.Now().Before(end); { // the new leader demotes the surplus voter
		if !slices.ContainsFunc(ms.s.raft.GetConfiguration().Configuration().Servers, func(m raft.Server) bool { return m.ID == ms.s.id && m.Suffrage == raft.Voter }) {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
	return errors.New("the new leader has not taken this conductor's vote: with two votes, nothing is written unless both are there")
}

// handTime bounds each step of a handover.
const handTime = 5 * time.Second

// successor is a member that the only voter can give its vote to: it is alive and has nearly all of the log.
func (ms *Members) successor(ctx context.Context) (MemberStatus, bool) {
	live, settled := ms.s.cfg.Net.Live(), ms.settled()
	var found MemberStatus
	for _, m := range ms.s.raft.GetConfiguration().Configuration().Servers {
		switch name := datadir.MemberName(m.ID); {
		case m.ID == ms.s.id:
		case m.Suffrage == raft.Voter:
			return found, false
		case found.Name == "" && slices.Contains(live, name):
			ask, cancel := context.WithTimeout(ctx, time.Second)
			st, err := ms.statusOf(ask, name)
			cancel()
			if err == nil && st.ID == string(m.ID) && ms.hasCaughtUp(st, settled) {
				found = st
			}
		}
	}
	return found, found.Name != ""
}
