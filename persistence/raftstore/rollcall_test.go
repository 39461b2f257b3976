// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence/internal/broadcast"
)

// R1
func TestARollCallCountsTheVotersInItsTerm(t *testing.T) {
	const term = 7
	three, five := []raft.ServerID{"a", "b", "c"}, []raft.ServerID{"a", "b", "c", "d", "e"}
	call := new(rollCalls).begin(term, "a")
	assert.False(t, call.hasMajority(three))
	call.accepted("spare", term)
	assert.False(t, call.hasMajority(three), "that member has no vote")
	call.accepted("b", term+1)
	assert.False(t, call.hasMajority(three), "another member may have led between the terms")
	call.accepted("b", term)
	assert.True(t, call.hasMajority(three))
	call.accepted("b", term)
	assert.False(t, call.hasMajority(five), "a voter counts once")
	assert.False(t, call.hasMajority([]raft.ServerID{"b", "c"}), "a leader that has given up its vote does not count")
	call.accepted("c", term)
	assert.True(t, call.hasMajority(five))
}

// R1: an answer that has waited in a socket while the leader was paused says nothing about the present.
func TestARollCallCountsOnlyAcceptedHeartbeatsThatWereSentAfterItBegan(t *testing.T) {
	const term = 7
	member, calls, voters := loopbackTransport(t), new(rollCalls), []raft.ServerID{"a", "b", "c"}
	leader := &transport{NetworkTransport: loopbackTransport(t), activity: new(broadcast.Event), rollCalls: calls}
	// heartbeat returns when the member has received one. The function that it returns delivers the answer.
	heartbeat := func() (answer func(success bool)) {
		done := make(chan error, 1)
		go func() {
			done <- leader.AppendEntries("b", member.LocalAddr(), &raft.AppendEntriesRequest{Term: term}, new(raft.AppendEntriesResponse))
		}()
		received := <-member.Consumer()
		return func(success bool) {
			received.Respond(&raft.AppendEntriesResponse{Term: term, Success: success}, nil)
			require.NoError(t, <-done)
		}
	}

	answerEarlier := heartbeat()
	call := calls.begin(term, "a")
	answerEarlier(true)
	assert.False(t, call.hasMajority(voters), "it was sent before the call began")
	heartbeat()(false)
	assert.False(t, call.hasMajority(voters), "it was refused")
	heartbeat()(true)
	assert.True(t, call.hasMajority(voters))
	calls.end(call)
	assert.Empty(t, calls.underWay())
}
