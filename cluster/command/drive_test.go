// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestOnlyAReferenceArrivesAsAReference(t *testing.T) {
	ref := node.Large{ID: "id", Key: "key", Size: 7}
	for _, drive := range []any{ref, map[string]any{"ID": "id", "Key": "key", "Size": 7.0}} {
		n := &node.Node{UUID: "u", InstanceInfo: map[string]any{"configdrive": drive, "image_source": "x"}}
		for _, m := range []node.Msg{node.SetProvision{Verb: "active", Configdrive: drive}, node.UpdateNode{Want: n, Changed: []string{"instance_info"}}} {
			b, err := EncodeRequest(Request{Msg: m})
			require.NoError(t, err)
			got, err := DecodeRequest(b)
			require.NoError(t, err)
			assert.Equal(t, m, got.Msg)
		}
		b, err := EncodeReply(Reply{Value: n})
		require.NoError(t, err)
		got, err := DecodeReply(b)
		require.NoError(t, err)
		assert.Equal(t, n, got.Value)
		assert.Equal(t, drive, n.InstanceInfo["configdrive"], "the sender's node is left alone")
	}
}

func TestARebuildCarriesItsOldAndItsNewDrive(t *testing.T) {
	n := (&node.Node{UUID: "u"}).WithDrive(node.Large{ID: "old", Size: 7})
	m := node.SetProvision{
		Verb: "rebuild", Configdrive: node.Large{ID: "new", Size: 8},
		Changes: &node.UpdateNode{Base: 3, Want: n, Changed: []string{"instance_info"}},
	}
	sent, err := EncodeRequest(Request{Msg: m})
	require.NoError(t, err)

	got, err := DecodeRequest(sent)
	require.NoError(t, err)
	assert.Equal(t, m, got.Msg)
}
