// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestASilentMemberThatGetsASnapshotIsBehind(t *testing.T) {
	half := Transfer{Sent: 5, Size: 10}
	members := []Member{{id: "c1#1", Leader: true, Status: &MemberStatus{Sending: map[string]Transfer{"c2#1": half}}}, {id: "c2#1"}, {id: "c3#1"}}
	markBehind(members)
	assert.Equal(t, []Member{{id: "c2#1", Behind: true, Snapshot: half}, {id: "c3#1"}}, members[1:])
}
