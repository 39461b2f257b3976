// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"time"

	"github.com/hashicorp/raft"
)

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
