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
	"ferrite/persistence/datadir"
)

// ErrNoMember says that a name is not among the log's members.
var ErrNoMember = errors.New("is not a member of the log")

// Evict permanently removes a member from the log. It waits for a running election. It returns ErrNoMember for an unknown name, which may
// result from an earlier eviction.
func (ms *Members) Evict(ctx context.Context, name string) error {
	end := time.Now().Add(leaderWait)
	for try := 0; ; try++ {
		err := ms.evict(ctx, name)
		again := false
		for _, passing := range []error{errNotLeader, errLost, raft.ErrNotLeader, raft.ErrLeadershipLost, raft.ErrLeadershipTransferInProgress} {
			again = again || errors.Is(err, passing)
		}
		switch {
		case try > 0 && errors.Is(err, ErrNoMember): // the previous attempt succeeded
			return nil
		case !again:
			return err
		case time.Now().After(end) || ctx.Err() != nil:
			return fmt.Errorf("%w: %w", persistence.ErrNoQuorum, err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func (ms *Members) evict(ctx context.Context, name string) error {
	if ms.s.port == nil || ms.s.leading() {
		return ms.evictHere(name)
	}
	l := ms.s.toLeader(ctx, leaderWait)
	if l == nil {
		return fmt.Errorf("%w: the log has no leader", persistence.ErrNoQuorum)
	}
	b, err := l.ask(ctx, callEvict, []byte(name))
	if err != nil {
		return err
	}
	_, err = decodeOutcome(b)
	return err
}

func (ms *Members) evictHere(name string) error {
	if ms.s.port == nil || name == ms.s.cfg.Name {
		return fmt.Errorf("conductor %s cannot take itself out of the log: ask another one", name)
	}
	if slices.Contains(ms.s.cfg.Net.Live(), name) {
		return fmt.Errorf("conductor %s is alive: stop it first", name)
	}
	found := ms.s.Versions.excuseFounder(name)
	for _, m := range ms.s.raft.GetConfiguration().Configuration().Servers {
		if datadir.MemberName(m.ID) == name {
			found = true
			if err := ms.s.raft.RemoveServer(m.ID, 0, 5*time.Second).Error(); err != nil {
				return err
			}
		}
	}
	if !found {
		return fmt.Errorf("conductor %s %w", name, ErrNoMember)
	}
	return nil
}
