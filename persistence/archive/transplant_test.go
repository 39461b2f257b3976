// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/storetest"
)

func TestRestoreVoidsJoinTokensAndPendingAllocations(t *testing.T) { // L6, A4
	s := filled(t, t.TempDir(), 1)
	pending := persistence.Key{Kind: persistence.KindAllocation, ID: "66666666-0000-4000-8000-000000000001"}
	storetest.Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: pending}}, Put: []persistence.Put{
		{Key: pending, Value: &inventory.Allocation{UUID: pending.ID, State: inventory.Allocating}},
		{Key: persistence.JoinTokensKey, Value: []byte(`{"digest":{}}`)},
	}})
	dir := t.TempDir()
	_, err := Restore(bytes.NewReader(storetest.Backup(t, s)), RestoreConfig{Dir: dir, Name: "c", Keys: [][]byte{storetest.GoldenKey}})
	require.NoError(t, err)
	restored, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c", Key: storetest.GoldenKey})
	require.NoError(t, err)
	defer restored.Close()

	_, kept := restored.Get(persistence.JoinTokensKey)
	assert.False(t, kept, "a token that was spent after the backup would admit another host")
	record, _ := restored.Get(pending)
	assert.Equal(t, inventory.AllocFailed, record.Value.(*inventory.Allocation).State)
}
