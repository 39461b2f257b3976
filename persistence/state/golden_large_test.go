// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

const goldenLargeID = "33333333-0000-4000-8000-000000000003"

var (
	goldenLargeNode = persistence.Key{Kind: persistence.KindNode, ID: goldenLargeID}
	goldenDrive     = storetest.Noise(1, 2<<10)
)

// goldenLargeTx has every kind of large value.
func goldenLargeTx() persistence.Tx {
	n := &node.Node{
		UUID: goldenLargeID, InstanceInfo: map[string]any{"configdrive": goldenDrive, "image_source": "x"},
		ProvisionState: node.Cleaning, Intent: &node.Intent{ID: "op", Verb: "clean"},
	}
	hardware := &inventory.Hardware{UUID: goldenLargeID, Inventory: map[string]any{"cpus": 2.0}, PluginData: map[string]any{}}
	bios := &inventory.BIOS{UUID: goldenLargeID, CreatedAt: storetest.GoldenTime}
	for i := range 80 {
		name := fmt.Sprint("name-", i)
		n.Intent.Steps = append(n.Intent.Steps, node.StepSpec{Step: name, Args: map[string]any{"n": float64(i)}})
		hardware.PluginData[name] = []any{"up"}
		bios.Settings = append(bios.Settings, node.BIOSSetting{Name: name, Value: "On", Allowed: []string{"On", "Off"}, CreatedAt: storetest.GoldenTime})
	}
	return persistence.Tx{If: []persistence.Cond{{Key: goldenLargeNode}}, Put: []persistence.Put{
		{Key: goldenLargeNode, Value: n},
		{Key: persistence.Key{Kind: persistence.KindInventory, ID: goldenLargeID}, Value: hardware},
		{Key: persistence.Key{Kind: persistence.KindBIOS, ID: goldenLargeID}, Value: bios},
	}}
}

// goldenLargeEntry has every operation on large values. Readers accept pieces of any size, so the drive is cut into three short ones.
func goldenLargeEntry(t *testing.T) *Entry {
	t.Helper()
	e, err := newLedgerTest(t, storage.NewTree()).Prepare(goldenLargeTx())
	require.NoError(t, err)
	drive := e.large[0]
	ops := []largeOp{{op: opExpire, id: drive.id}, {op: opHold, id: drive.id, pieces: 3}}
	for data := range slices.Chunk(drive.data, len(drive.data)/3+1) {
		ops = append(ops, largeOp{op: opPiece, id: drive.id, pieces: 3, index: len(ops) - 2, data: data})
	}
	e.large = append(append(ops, largeOp{op: opRelease, id: drive.id, pieces: 3}), e.large[1:]...)
	e.at = storetest.GoldenTime.UnixNano()
	return e
}

// checkGoldenLarge compares a replica with goldenLargeTx applied at revision 6.
func checkGoldenLarge(t *testing.T, r *Replica) {
	t.Helper()
	puts := goldenLargeTx().Put
	n, ok := r.Node(goldenLargeID)
	require.True(t, ok)
	assert.Equal(t, puts[0].Value.(*node.Node).Intent, n.Intent)
	refs := LargeRefs(persistence.KindNode, n)
	require.Len(t, refs, 2)
	drive, err := r.Large(refs[0])
	require.NoError(t, err)
	assert.Equal(t, goldenDrive, drive)
	head, err := r.storedHead(refs[0].ID)
	require.NoError(t, err)
	assert.Equal(t, LargeHead{Pieces: 3, Have: 3, Users: 1, HeldAt: storetest.GoldenTime.Unix()}, head)
	for _, p := range puts[1:] {
		p.Kind.Info().Head(p.Value, 6, 6)
		got, _ := r.Get(p.Key)
		assert.Equal(t, p.Value, got.Value)
	}
	assert.Equal(t, 5+3+4, ledgerTest{r, t}.largePairs(), "five headers and their pieces")
}

// golden returns a golden file. With -update it writes the file first if there is none.
func golden(t testing.TB, name string, create func() []byte) []byte {
	t.Helper()
	file := "testdata/" + name
	if _, err := os.Stat(file); err != nil && *update && create != nil {
		require.NoError(t, os.WriteFile(file, create(), 0o644))
	}
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	return data
}

func TestGoldenResealEntry(t *testing.T) { // L1
	r := goldenReplica(t)
	require.NoError(t, r.Apply([]LogEntry{{Rev: 7, Data: golden(t, "entry-v1.bin", nil)}})[0].Err)
	data := golden(t, "entry-v2.bin", func() []byte {
		e, _, err := r.ResealEntry([]persistence.Key{storetest.GoldenTx().Put[0].Key})
		require.NoError(t, err)
		return e.Encode()
	})
	require.EqualValues(t, entryVersionReseal, data[0])
	require.NoError(t, r.Apply([]LogEntry{{Rev: 8, Data: data}})[0].Err)
	checkGolden(t, r)
	e, err := DecodeEntry(data)
	require.NoError(t, err)
	assert.Contains(t, string(copied(t, r)), string(e.Puts[0].Data))
}

func TestGoldenLargeEntry(t *testing.T) { // L1
	data := golden(t, "entry-v3.bin", func() []byte { return goldenLargeEntry(t).Encode() })
	require.EqualValues(t, entryVersionLarge, data[0])
	r := goldenReplica(t)
	require.NoError(t, r.Apply([]LogEntry{{Rev: 6, Data: data}})[0].Err)
	checkGoldenLarge(t, r)
}

func TestGoldenValueWithReferences(t *testing.T) { // L1
	data := golden(t, "value-v2.bin", func() []byte { return goldenLargeEntry(t).Puts[0].Data })
	require.EqualValues(t, valueVersionRefs, data[0])
	r := goldenReplica(t)
	v, err := r.Codec.Decode(goldenLargeNode, data)
	require.NoError(t, err)
	require.NoError(t, r.Apply([]LogEntry{{Rev: 6, Data: golden(t, "entry-v3.bin", nil)}})[0].Err)
	want, _ := r.Node(goldenLargeID)
	assert.Equal(t, want.InstanceInfo, v.(*node.Node).InstanceInfo)
	assert.Equal(t, LargeRefs(persistence.KindNode, want), LargeRefs(persistence.KindNode, v))
	assert.NotContains(t, string(data), want.StoredSteps.Ref.Key) // L3
}
