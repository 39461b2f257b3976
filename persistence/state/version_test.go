// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
)

// L1: versions that know only value format 1 and log format 2 refuse the switch, although no large value exists yet.
func TestTheSwitchHasTheNewFormatsItself(t *testing.T) {
	r := goldenReplica(t)
	e, err := r.Prepare(SwitchFormats())
	require.NoError(t, err)
	require.EqualValues(t, entryVersionLarge, e.Encode()[0])
	require.EqualValues(t, valueVersionRefs, e.Puts[0].Data[0])
	require.NoError(t, r.Apply([]LogEntry{{Rev: r.Applied() + 1, Data: e.Encode()}})[0].Err)
	require.True(t, r.NewFormats())
}

// The command "ferrite backup" of 0.3.0 and 0.4.0 verifies a backup while it saves it, and refuses formats that it does not know.
func TestVersion3KeepsTheFormatsOfABackup(t *testing.T) { // L1
	r := goldenReplica(t)
	e, err := r.Prepare(SetVersion(persistence.Record{}, clusterversion.V3))
	require.NoError(t, err)
	require.Equal(t, []byte{2, 3, 3}, e.Puts[0].Data)
	require.NoError(t, r.Apply([]LogEntry{{Rev: 1, Data: e.Encode()}})[0].Err)
	require.Equal(t, clusterversion.V3, r.ClusterVersion())
	require.EqualValues(t, 3, copied(t, r)[len(backupMagic)])

	e, err = r.Prepare(persistence.Tx{If: []persistence.Cond{{Key: ClusterKey}}, Put: []persistence.Put{{Key: ClusterKey, Value: []byte("restored")}}})
	require.NoError(t, err)
	require.NoError(t, r.Apply([]LogEntry{{Rev: 2, Data: e.Encode()}})[0].Err)
	require.Equal(t, clusterversion.V2, r.ClusterVersion(), "the version is older than the cluster, as after a restore by 0.4.0")
}
