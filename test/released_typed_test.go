// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/clusterkey"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
)

// typedNodesIn returns the nodes of a backup that have typed fields, by name.
func typedNodesIn(t *testing.T, backup, keyFile string) map[string]*node.Node {
	t.Helper()
	nodes := nodesOfBackup(t, backup, keyFile)
	maps.DeleteFunc(nodes, func(_ string, n *node.Node) bool { return !n.HasTypedInfo() })
	return nodes
}

// nodesOfBackup returns the nodes of a backup by name. It requires of every node that its fields give back the keys and values that
// the backup has.
func nodesOfBackup(t *testing.T, backup, keyFile string) map[string]*node.Node {
	t.Helper()
	keys, err := clusterkey.ReadAll(keyFile)
	require.NoError(t, err)
	ring, err := seal.NewRing(keys...)
	require.NoError(t, err)
	file, err := os.Open(backup)
	require.NoError(t, err)
	defer file.Close()
	nodes := map[string]*node.Node{}
	_, err = state.ReadBackup(file, func(key, record []byte) error {
		k, _ := state.ParseRecordKey(key) // other pairs have no kind
		if k.Kind != persistence.KindNode {
			return nil
		}
		_, value, err := state.DecodeRecord(k, record)
		require.NoError(t, err)
		decoded, err := state.NewCodec(ring).Decode(k, value)
		require.NoError(t, err)
		n := decoded.(*node.Node)
		stored := n.InternalInfo()
		n.ShownInfo = nil
		require.Equal(t, stored, n.InternalInfo(), n.Name)
		nodes[n.Name] = n
		return nil
	})
	require.NoError(t, err)
	return nodes
}

func TestReleasedKeysSurviveTheTypedFields(t *testing.T) { // L1
	t.Parallel()
	older := releasedData(t, "0.3.0")
	nodes := typedNodesIn(t, filepath.Join(older, "ferrite.backup"), filepath.Join(older, "cluster.key"))
	assert.Equal(t, node.GuardRaised, nodes["guarded"].Guard.State())

	for _, release := range recentReleases {
		data := releasedData(t, release)
		nodes = typedNodesIn(t, filepath.Join(data, "ferrite.backup"), filepath.Join(data, "cluster.key"))
		maps.Copy(nodes, typedNodesIn(t, filepath.Join(data, "site.backup"), filepath.Join(data, "site.key")))
		assert.Equal(t, node.GuardRaised, nodes["guarded"].Guard.State())
		assert.Equal(t, node.InstallOffered, nodes["installer-offered"].Installer.Stage)
		assert.Equal(t, node.InstallRunning, nodes["installer-running"].Installer.Stage)
		assert.True(t, nodes["unplugged"].CleanUp().Open())
	}
}
