// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/logfile"
)

// An election stores a term and a vote at the candidate, and then at a voter: six writes of three syncs each. A candidate that gives up
// before they are done begins a new term, so on slow disks no leader would ever be elected. Its timeout therefore grows with the time
// of a sync. The timeout after which a silent leader is missed stays as it is.
// A voter of 0.4.0 needs four syncs for a write.
const (
	electionSyncs   = 24
	longestElection = time.Minute
)

// timedLog adapts the election timeout to its appends, which take one sync each. Only raft's main loop appends.
type timedLog struct {
	logfile.Store
	s *Store

	recent [3]time.Duration // of the last appends; the shortest counts, so that one pause of the disk delays no failover
}

// StoreLogs implements raft.LogStore.
func (l *timedLog) StoreLogs(entries []*raft.Log) error {
	began := time.Now()
	err := l.Store.StoreLogs(entries)
	l.recent = [...]time.Duration{l.recent[1], l.recent[2], time.Since(began)}
	if l.s.open.Load() {
		l.allowElection(min(electionSyncs*slices.Min(l.recent[:]), longestElection))
	}
	return err
}

func (l *timedLog) allowElection(needed time.Duration) {
	if !l.s.reloading.TryLock() { // the next append tries again
		return
	}
	defer l.s.reloading.Unlock()
	c := l.s.raft.ReloadableConfig()
	if wanted := max(needed, c.HeartbeatTimeout); wanted != c.ElectionTimeout {
		c.ElectionTimeout = wanted
		_ = l.s.raft.ReloadConfig(c) // it refuses only a timeout below the heartbeat's
	}
}

// RequestVote implements raft.Transport. A voter on a slow disk needs longer than rpcTime, so it is asked again while the election lasts.
// It answers a repeated request without another write.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, q *raft.RequestVoteRequest, r *raft.RequestVoteResponse) error {
	for began := time.Now(); ; {
		asked := time.Now()
		err := t.NetworkTransport.RequestVote(id, target, q, r)
		timedOut := err != nil && time.Since(asked) >= rpcTime
		if !timedOut || time.Since(began) >= t.electionTimeout() || isClosed(t.ending) {
			return err
		}
	}
}

// preVotePause is the time between two pre-vote requests of one election.
const preVotePause = 500 * time.Millisecond

// RequestPreVote implements raft.WithPreVote. A voter refuses while it still trusts the leader, and raft would ask again only after the
// election timeout. That is long on slow disks, although a pre-vote writes nothing, so a refusal is not final while the election lasts.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, q *raft.RequestPreVoteRequest, r *raft.RequestPreVoteResponse) error {
	for end := time.Now().Add(t.electionTimeout()); ; {
		*r = raft.RequestPreVoteResponse{}
		asked := time.Now()
		err := t.NetworkTransport.RequestPreVote(id, target, q, r)
		// A voter that answers late may have been storing a vote for itself. To campaign now would split the vote.
		grantedAtOnce := r.Granted && time.Since(asked) < preVotePause
		decided := err == nil && (grantedAtOnce || r.Term > q.Term)
		if decided || time.Until(end) < preVotePause {
			return err
		}
		select {
		case <-t.ending:
			return err
		case <-time.After(preVotePause):
		}
	}
}
