// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEmptyFoldersDoNotCountAsVoters(t *testing.T) {
	all := []string{"c1", "c2", "c3"}
	assert.Equal(t, "the voters to elect a leader: 3 of 3 voters are here, 2 are needed", presence{voters: all, live: all}.election())
	assert.Equal(t, "c2: 1 of 3 voters are here, 2 are needed; c1 came back without data and cannot vote",
		presence{voters: all, live: []string{"c1", "c3"}, empty: all[:1]}.election(), "the one to start is named")
	assert.Regexp(t, "^an operator.*1 of 3 voters.*c1 and c2 came back without data.*the log on c3.*cluster recover", presence{voters: all, live: all, empty: all[:2]}.election())

	assert.Contains(t, presence{live: all, empty: all[:2]}.admission(), "--raft-listen", "c3 has a leader, which cannot reach the others")
	assert.Contains(t, presence{live: all, empty: all[:2], leaderless: all[2:]}.admission(), "c1 and c2 cannot vote with an empty data folder; the log is on c3: put the old data folders back, or "+seeRecover)
}
