// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// Release 0.5.0 reads the ticket, the dry run and the precondition from these fields.
func TestARequestIsSentAsRelease050ReadsIt(t *testing.T) { // J1
	meta := node.Meta{If: node.Precondition{Kind: 1, UUID: "u", Version: 7}, Ticket: node.Ticket{ID: "job/1", Rev: 9}, DryRun: true}
	b, err := EncodeRequest(Request{Node: "u", Meta: meta, Msg: node.SetProvision{Verb: "clean", Returns: true, Failure: "no image"}})
	require.NoError(t, err)
	assert.JSONEq(t, `{"Node":"u","Meta":{"If":{"Kind":1,"UUID":"u","Version":7},"Ticket":{"ID":"job/1","Rev":9},"DryRun":true},`+
		`"Name":"SetProvision","Msg":{"Verb":"clean","Returns":true,"Failure":"no image"}}`, string(b))
}

// Release 0.5.0 sends and expects the node of a reply in the released form.
func TestANodeIsSentAsRelease050ReadsIt(t *testing.T) {
	const sent = `{"Type":"*Node","Value":{"UUID":"u","DriverInternalInfo":{"bmc_task":{"step":"s"},"unfinished_bmc_task":"s"}}}`
	guard := node.Guard{Task: &node.BMCTask{Step: "s"}, RaisedFor: "s"}
	n := &node.Node{UUID: "u", Guard: guard}
	b, err := EncodeReply(Reply{Value: n})
	require.NoError(t, err)
	assert.JSONEq(t, sent, string(b))
	assert.Equal(t, &node.Node{UUID: "u", Guard: guard}, n)

	got, err := DecodeReply([]byte(sent))
	require.NoError(t, err)
	assert.Equal(t, guard, got.Value.(*node.Node).Guard)
	assert.Empty(t, got.Value.(*node.Node).DriverInternalInfo)
}
