// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
)

func TestDigestsOfSecretsLeaveTheRecordsOfAnOlderVersion(t *testing.T) { // L3
	ring, err := seal.NewRing(bytes.Repeat([]byte{1}, 32))
	require.NoError(t, err)
	codec, key := NewCodec(ring), persistence.Key{Kind: persistence.KindNode, ID: "n"}
	const bootDigest = "00112233445566778899aabbccddeeff"
	deployed := &node.Node{UUID: "n", InstanceInfo: map[string]any{node.ImageSource: "http://images:hunter2@example.com/os.raw.gz"}}
	sourceDigest := deployed.ImageSourceID()
	deployed.DriverInternalInfo = map[string]any{"resolved_image": map[string]any{"source": sourceDigest}}
	changed := deployed.Clone()
	changed.InstanceInfo = nil
	boot := &node.AgentBoot{Digest: bootDigest, Op: "op"}
	for i, n := range []*node.Node{deployed, changed, {UUID: "n", Standby: boot}, {UUID: "n", Paused: &node.Intent{Boot: boot}}} {
		old := n.Clone()
		old.InstanceInfo, err = ring.SealMap("n", "InstanceInfo", n.InstanceInfo)
		require.NoError(t, err)
		body, err := json.Marshal(old)
		require.NoError(t, err)
		read, err := codec.Decode(key, append([]byte{valueVersionPlain}, body...))
		require.NoError(t, err)
		shown, _ := json.Marshal(read.(*node.Node).DriverInternalInfo)
		assert.NotContains(t, string(shown), sourceDigest, i)

		stored, err := codec.Encode(key, read)
		require.NoError(t, err)
		assert.NotRegexp(t, sourceDigest+"|"+bootDigest, string(stored), i)
		assert.True(t, suspect(body, false) && hiddenValues(stored) > hiddenValues(body), "the leader rewrites record %d", i)
		again, err := codec.Decode(key, stored)
		require.NoError(t, err)
		assert.Equal(t, read, again, i)
		assert.Equal(t, n == deployed, again.(*node.Node).ResolvedImage() != nil, i)
	}
	assert.Equal(t, bootDigest, boot.Digest)
}
