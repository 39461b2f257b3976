// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAPreVoteIsRepeatedWhileASlowElectionLasts(t *testing.T) {
	t.Parallel()
	listen := func() *raft.NetworkTransport {
		n, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard)
		require.NoError(t, err)
		t.Cleanup(func() {
			n.CloseStreams()
			_ = n.Close()
		})
		return n
	}
	voter, timeout := listen(), preVotePause
	candidate := &transport{NetworkTransport: listen(), ending: t.Context().Done(), electionTimeout: func() time.Duration { return timeout }}
	// ask has the voter give these answers in turn, and returns the one that raft gets.
	ask := func(answers ...func() raft.RequestPreVoteResponse) (got raft.RequestPreVoteResponse) {
		go func() {
			for _, answer := range answers {
				call := <-voter.Consumer()
				call.Respond(new(answer()), nil)
			}
		}()
		require.NoError(t, candidate.RequestPreVote("voter", voter.LocalAddr(), &raft.RequestPreVoteRequest{Term: 2}, &got))
		return got
	}
	refuses := func() raft.RequestPreVoteResponse { return raft.RequestPreVoteResponse{Term: 1} }
	isAhead := func() raft.RequestPreVoteResponse { return raft.RequestPreVoteResponse{Term: 3} }
	grantsLate := func() raft.RequestPreVoteResponse {
		time.Sleep(preVotePause)
		return raft.RequestPreVoteResponse{Term: 2, Granted: true}
	}

	assert.Equal(t, refuses(), ask(refuses), "on a fast disk, raft asks again soon by itself")
	timeout = time.Hour
	assert.Equal(t, isAhead(), ask(refuses, grantsLate, isAhead))
}
