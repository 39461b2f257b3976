// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

// typedNode has every typed field set, and a secret in each kind of text.
func typedNode() *node.Node {
	n := &node.Node{UUID: flowKey.ID, DriverInternalInfo: map[string]any{"agent_version": "1"}, Paused: &node.Intent{ID: "op"}}
	setAll(reflect.ValueOf(&n.Guard).Elem(), "guard")
	setAll(reflect.ValueOf(&n.Installer).Elem(), "installer")
	setAll(reflect.ValueOf(&n.OpenCleanUp).Elem(), "clean-up")
	n.OpenCleanUp.Since = n.OpenCleanUp.Since.Truncate(time.Second)
	const url = "https://user:hush@images.example/a"
	n.Installer.Secret, n.Installer.Arguments, n.Installer.Kernel, n.Guard.Task.Earlier[0].Words = "hush", "hush", url, url
	n.OpenCleanUp.Fail("network", url+storetest.Noise(1, 500)) // sealed, it is longer than a reason may be
	return n
}

func requireTypedNode(t *testing.T, got *node.Node) {
	t.Helper()
	want := typedNode()
	require.Equal(t, want.Guard, got.Guard)
	require.Equal(t, want.Installer, got.Installer)
	require.Equal(t, want.OpenCleanUp, got.OpenCleanUp)
	require.Equal(t, want.DriverInternalInfo, got.DriverInternalInfo)
	require.Equal(t, want.InternalInfo(), got.InternalInfo())
}

// requireForm checks a stored node as 0.4.0 would see it: it refuses value format 3, and finds a guard only under its key.
func requireForm(t *testing.T, from getter, typed bool) {
	t.Helper()
	record, err := from.Get(RecordKey(flowKey))
	require.NoError(t, err)
	_, value, err := DecodeRecord(flowKey, record)
	require.NoError(t, err)
	require.Equal(t, typed, value[0] == 3)
	for _, field := range []string{`"Guard":`, `"Installer":`, `"OpenCleanUp":`} {
		require.Equal(t, typed, bytes.Contains(value, []byte(field)), field)
	}
	for _, key := range []string{`"bmc_task":`, `"unfinished_bmc_task":`, `"installer":`, `"open_clean_up":`} {
		require.Equal(t, !typed, bytes.Contains(value, []byte(key)), key)
	}
	require.NotContains(t, string(value), "hush") // L3
}

// writeTypedNode stores a typedNode, and requires both members to read it alike, without further allocations.
func (r *stepsRig) writeTypedNode(instanceInfo map[string]any) {
	r.t.Helper()
	n := typedNode()
	n.InstanceInfo = instanceInfo
	was, _ := r.proposer.Get(flowKey)
	r.apply(r.proposer.Prepare(persistence.Tx{If: []persistence.Cond{{Key: flowKey, Rev: was.Rev}}, Put: []persistence.Put{{Key: flowKey, Value: n}}}))
	proposed, _ := r.proposer.Node(n.UUID)
	followed, _ := r.follower.Node(n.UUID)
	require.Equal(r.t, followed, proposed) // L4
	requireTypedNode(r.t, followed)
	require.Zero(r.t, testing.AllocsPerRun(10, func() { followed.InternalInfo() }))
}

func (r *stepsRig) setVersion(v clusterversion.Version) {
	was, _ := r.proposer.Get(VersionKey)
	r.apply(r.proposer.Prepare(SetVersion(was, v)))
}

func TestTypedFieldsAreStoredFromVersion3On(t *testing.T) { // L1
	r := newStepsRig(t)
	r.writeTypedNode(nil)
	requireForm(t, r.follower.store.View(), false)
	r.setVersion(clusterversion.V2)
	r.writeTypedNode(nil)
	requireForm(t, r.follower.store.View(), false)
	r.setVersion(clusterversion.V3)
	requireForm(t, r.follower.store.View(), false)
	r.writeTypedNode(nil)
	requireForm(t, r.follower.store.View(), true)

	exposed, err := r.follower.Exposed(t.Context())
	require.NoError(t, err)
	assert.Empty(t, exposed)
	plain, err := r.proposer.writer().Encode(flowKey, &node.Node{UUID: flowKey.ID})
	require.NoError(t, err)
	assert.EqualValues(t, valueVersionPlain, plain[0], "a node without typed fields keeps its format")
}

func TestResealingWritesTheFormOfTheClusterVersion(t *testing.T) { // L3
	r := newStepsRig(t)
	r.writeTypedNode(nil)
	for _, version := range []clusterversion.Version{clusterversion.V2, clusterversion.V3} {
		r.setVersion(version)
		e, _, err := r.proposer.ResealEntry([]persistence.Key{flowKey})
		r.apply(e, err)
		requireForm(t, r.follower.store.View(), version == clusterversion.V3)
		loaded, err := r.follower.Load(r.follower.store.Storage)
		require.NoError(t, err)
		requireTypedNode(t, loaded.x.recs[flowKey].Value.(*node.Node))
	}
}

// readCopy reads a backup or a snapshot, which must match its digest and have the typedNode.
func readCopy(t *testing.T, data []byte) storage.View {
	t.Helper()
	store := storage.NewTree()
	_, err := ReadBackup(bytes.NewReader(data), store.Begin().Set)
	require.NoError(t, err)
	m, err := Measure(store.View(), func(int) error { return nil })
	require.NoError(t, err)
	require.True(t, m.Checked())
	require.NoError(t, m.Err()) // L8
	loaded, err := goldenReplica(t).Load(store)
	require.NoError(t, err)
	requireTypedNode(t, loaded.x.recs[flowKey].Value.(*node.Node))
	return store.View()
}

func TestABackupAndASnapshotHaveTheStoredForm(t *testing.T) { // L1, S17
	for _, instanceInfo := range []map[string]any{nil, {"configdrive": goldenDrive}} {
		r := newStepsRig(t)
		r.setVersion(clusterversion.V3)
		r.writeTypedNode(instanceInfo)
		requireForm(t, readCopy(t, copied(t, r.follower)), true)

		var snapshot bytes.Buffer
		_, err := WriteBackup(&snapshot, r.follower.store.View(), r.follower.BackupInfo())
		require.NoError(t, err)
		requireForm(t, readCopy(t, snapshot.Bytes()), true)
	}
}

func TestOnlyASnapshotHasReceipts(t *testing.T) { // L1, R6
	r := newStepsRig(t)
	r.setVersion(clusterversion.V5)
	r.writeTypedNode(nil)
	l := ledgerTest{t: t, Replica: r.follower}
	var tx persistence.Tx
	persistence.AddReceipt(&tx, &node.Receipt{ID: "r", Content: "answer"})
	require.NoError(t, l.commit(tx))

	stored := func(data []byte) []byte {
		value, err := readCopy(t, data).Get(RecordKey(tx.Put[0].Key))
		require.NoError(t, err)
		return value
	}
	require.Empty(t, stored(copied(t, r.follower)))

	var snapshot bytes.Buffer
	_, err := WriteBackup(&snapshot, r.follower.store.View(), r.follower.BackupInfo())
	require.NoError(t, err)
	require.NotEmpty(t, stored(snapshot.Bytes()))
}

// A field or a released key that is renamed would be lost silently.
func TestGoldenTypedFields(t *testing.T) { // L1
	r := goldenReplica(t)
	for file, codec := range map[string]*Codec{"node-released-v1.bin": r.Codec, "value-v3.bin": r.Codec.For(clusterversion.Newest)} {
		data := golden(t, file, func() []byte {
			data, err := codec.Encode(flowKey, typedNode())
			require.NoError(t, err)
			return data
		})
		n, err := r.Codec.Decode(flowKey, data)
		require.NoError(t, err)
		requireTypedNode(t, n.(*node.Node))
	}
}
