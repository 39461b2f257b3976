// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// The texts are what the encoder of release 0.4.0 makes of the requests.
func TestTheRequestsOfRelease040AreUnderstood(t *testing.T) {
	const power = `{"Node":"u","Meta":{"Ticket":{"ID":"job/1","Rev":9}},"Name":"Job/SetPower","Msg":{"Target":"power on"}}`
	const provision = `{"Node":"u","Meta":{"If":{"Kind":1,"UUID":"u","Version":7},"DryRun":true},` +
		`"Name":"Job/SetProvision with images with a failure with a failed cleaning with protected disks with an installer` +
		` with network steps with a return with newer firmware options with If-Match",` +
		`"Msg":{"Verb":"clean","CleanSteps":[{"Interface":"network","Step":"reattach_networking"},` +
		`{"Interface":"firmware","Step":"update","Args":{"settings":[{"version":"2.60"}]}}],` +
		`"Images":{"image_source":{"ID":"i","DiskFormat":"","Size":5,"Sum":"","Partition":false,"MD5":"","HashAlgo":"","HashValue":"",` +
		`"ContainerFormat":"","Tags":null,"Properties":null}},` +
		`"Installer":{},"Returns":true,"ProtectsDisks":true,"Failure":"no image","CleaningFailure":"no ramdisk"}}`

	got, err := DecodeRequest([]byte(power))
	require.NoError(t, err)
	assert.Equal(t, Request{Node: "u", Meta: node.Meta{Ticket: node.Ticket{ID: "job/1", Rev: 9}}, Msg: node.SetPower{Target: node.PowerOn}}, got)

	got, err = DecodeRequest([]byte(provision))
	require.NoError(t, err)
	assert.Equal(t, node.Meta{If: node.Precondition{Kind: 1, UUID: "u", Version: 7}, DryRun: true}, got.Meta)
	assert.Equal(t, node.SetProvision{
		Verb: "clean", Returns: true, Failure: "no image", CleaningFailure: "no ramdisk", Installer: &node.Installer{},
		Images: map[string]node.Image{node.ImageSource: {ID: "i", Size: 5}},
		CleanSteps: []node.StepSpec{
			{Interface: "network", Step: node.StepReattach},
			{Interface: "firmware", Step: "update", Args: map[string]any{"settings": []any{map[string]any{"version": "2.60"}}}},
		},
	}, got.Msg)
}

// Release 0.4.0 reads the ticket, the dry run and the precondition from these fields, whatever the name is.
func TestARequestIsSentAsRelease040ReadsIt(t *testing.T) { // J1
	meta := node.Meta{If: node.Precondition{Kind: 1, UUID: "u", Version: 7}, Ticket: node.Ticket{ID: "job/1", Rev: 9}, DryRun: true}
	b, err := EncodeRequest(Request{Node: "u", Meta: meta, Msg: node.SetProvision{Verb: "clean", Returns: true, Failure: "no image"}})
	require.NoError(t, err)
	assert.JSONEq(t, `{"Node":"u","Meta":{"If":{"Kind":1,"UUID":"u","Version":7},"Ticket":{"ID":"job/1","Rev":9},"DryRun":true},`+
		`"Name":"SetProvision","Msg":{"Verb":"clean","Returns":true,"Failure":"no image"}}`, string(b))
}

// Release 0.4.0 answers its client with the node of the reply, and drops the fields that it does not know.
func TestANodeIsSentAsRelease040ReadsIt(t *testing.T) {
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
