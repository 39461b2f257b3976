// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory/health"
	"ferrite/node/rules"
	"ferrite/persistence"
	"ferrite/persistence/archive"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/datadir"
	"ferrite/persistence/fact"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/state"
	"ferrite/persistence/storetest"
)

const (
	sampleID     = "44444444-0000-4000-8000-000000000001"
	sampleSecret = "a secret in plain text"
)

var (
	newKeys = [][]byte{storetest.OtherKey}
	recent  = time.Now().UTC().Truncate(time.Second) // old records expire
)

// kindFates says what a restore does with each kind of record (L5). A setting's own row says it for that setting.
var kindFates = map[fact.Fate][]persistence.Kind{
	fact.Kept: {
		persistence.KindPort, persistence.KindPortgroup, persistence.KindChassis, persistence.KindConnector, persistence.KindTarget,
		persistence.KindTemplate, persistence.KindRunbook, persistence.KindRule, persistence.KindSetting,
		persistence.KindBIOS, persistence.KindInventory, persistence.KindFirmware, persistence.KindHistory, persistence.KindTimeline,
		persistence.KindJobRequest, persistence.KindJobTargets, persistence.KindJobItem, persistence.KindErasure,
	},
	fact.Rewritten: {persistence.KindNode, persistence.KindTombstone, persistence.KindCursor, persistence.KindAllocation, persistence.KindJob},
	fact.Dropped:   {persistence.KindConductor, persistence.KindReceipt},
}

func TestEveryKindHasAFate(t *testing.T) { // L5
	assert.ElementsMatch(t, persistence.Kinds(), slices.Concat(slices.Collect(maps.Values(kindFates))...),
		"each kind of record needs a place in kindFates: decide what a restore must do with it")
}

// records has the values of a store.
type records map[persistence.Key]any

// sampleOf returns a record with every field set, except those that the store fills.
func sampleOf(kind persistence.Kind) persistence.Put {
	info := kind.Info()
	v := reflect.New(info.Value.Elem())
	state.SetAll(v.Elem(), info.Name)
	for field, value := range v.Elem().Fields() {
		switch x := value.Interface().(type) {
		case map[string]any:
			x["password"] = "something to rotate"
		case time.Time:
			value.Set(reflect.ValueOf(recent))
		}
		switch field.Name {
		case "UUID", "NodeUUID":
			value.SetString(sampleID)
		case "Parts", "StoredSteps", "Packed":
			value.SetZero()
		}
	}

	put := persistence.Put{Key: persistence.Key{Kind: kind, ID: sampleID}, Value: v.Interface()}
	if info.Unique != nil {
		put.Uniq = info.Unique(put.Value)
	}
	if x, ok := put.Value.(*node.Node); ok {
		x.ProvisionState = node.ErrorState
		x.ErrorNote.Kind = node.NoteGaveUp
		x.OpenCleanUp.Since = x.OpenCleanUp.Since.Truncate(time.Second) // a backup has whole seconds
		x.DriverInfo["ipmi_password"] = sampleSecret
		x.DriverInternalInfo[node.RequestDigestsKey] = map[string]any{"ssh_keys": sampleSecret}
		x.DriverInternalInfo[node.FormerNetworkKey] = map[string]any{"networks": "some"}
		put.Uniq = []string{"name/" + x.Name, "instance/" + x.InstanceUUID}
	}
	return put
}

// samples has every kind of record and every setting, also those of an unknown release.
func samples() (all []persistence.Put) {
	keys := []persistence.Key{
		fact.Conductors.KeyOf("gone"),
		{Kind: persistence.KindSetting, ID: "of-another-release"},
		{Kind: persistence.KindSetting, ID: "kind/200/id"},
	}
	for _, row := range fact.Settings {
		switch key := row.Key(); {
		case row == fact.ClusterID, row == fact.Version: // fillFolder writes these first
		case row == fact.Digest, row == fact.Rotation: // the store writes these itself
		case row == fact.Health:
			down := health.Record{Problems: []health.Problem{{Source: health.FromConsole}}}
			all = append(all, persistence.Put{Key: row.KeyOf(sampleID), Value: down.Encode()})
		case strings.HasSuffix(key.ID, "/"):
			keys = append(keys, row.KeyOf(sampleID))
		default:
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		all = append(all, persistence.Put{Key: key, Value: []byte("{}")})
	}

	for _, kind := range persistence.Kinds() {
		if kind.Info().Value.Kind() == reflect.Pointer {
			all = append(all, sampleOf(kind))
		}
	}
	return append(all, persistence.Put{Key: persistence.Key{Kind: persistence.KindCursor, ID: "reader"}, Value: state.EncodeCursor(1, 0)})
}

func openFolder(t *testing.T, dir string, key []byte) *raftstore.Store {
	t.Helper()
	s, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c1", Key: key})
	require.NoError(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// fillFolder stores the samples at a cluster version.
func fillFolder(t *testing.T, dir string, version clusterversion.Version) (*raftstore.Store, records) {
	s := openFolder(t, dir, storetest.GoldenKey)
	for _, first := range []persistence.Put{ // a version counts only if it is newer than the cluster's id
		{Key: state.ClusterKey, Value: []byte("id")},
		{Key: state.VersionKey, Value: state.EncodeVersion(version)},
	} {
		storetest.Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: first.Key}}, Put: []persistence.Put{first}})
	}
	puts := samplesAt(version)
	storetest.Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: puts[0].Key}}, Put: puts})

	all := records{state.ClusterKey: []byte("id"), state.VersionKey: state.EncodeVersion(version)}
	for _, put := range samplesAt(version) {
		all[put.Key] = put.Value
	}
	for _, kind := range persistence.Kinds() {
		if version == clusterversion.Newest || !slices.Contains(newestKinds, kind) {
			require.Positive(t, s.Len(kind), "a sample of %s", kind.Info().Name)
		}
	}
	return s, all
}

// contentOf returns a value without its place in the log.
func contentOf(t *testing.T, value any) (content any) {
	text, err := json.Marshal(value)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &content))
	fields, _ := content.(map[string]any)
	delete(fields, "Rev")
	delete(fields, "Created")
	return content
}

// newestFields are those that no conductor stores below the newest cluster version (L1), as Type.Field.
var newestFields = []string{"Copies.PressTill", "Hold.Project", "Hold.Since"}

// newestKinds are likewise stored only at the newest version.
var newestKinds []persistence.Kind

// samplesAt returns the samples as a cluster of a version can have them.
func samplesAt(version clusterversion.Version) []persistence.Put {
	puts := samples()
	if version < clusterversion.Newest {
		puts = slices.DeleteFunc(puts, func(put persistence.Put) bool { return slices.Contains(newestKinds, put.Key.Kind) })
		for _, put := range puts {
			clearNewestFields(reflect.ValueOf(put.Value))
		}
	}
	return puts
}

func clearNewestFields(v reflect.Value) {
	v = reflect.Indirect(v)
	if v.Kind() == reflect.Slice {
		for i := range v.Len() {
			clearNewestFields(v.Index(i))
		}
	}
	if v.Kind() != reflect.Struct {
		return
	}
	for field, value := range v.Fields() {
		if slices.Contains(newestFields, v.Type().Name()+"."+field.Name) {
			value.SetZero()
		} else if field.IsExported() {
			clearNewestFields(value)
		}
	}
}

// assertIn compares the records with a store. A nil value stands for one that must be gone.
func (want records) assertIn(t *testing.T, s persistence.Store, after string) {
	t.Helper()
	for key, value := range want {
		got, _ := s.Get(key)
		assert.Equal(t, contentOf(t, value), contentOf(t, got.Value), "%s %s after %s", key.Kind.Info().Name, key.ID, after)
	}
}

// restored returns what a restore must make of the records. Package rules tests that for each field of a node.
func (want records) restored(t *testing.T, s persistence.Store, rev node.Rev) records {
	after := records{}
	for key, value := range want {
		switch key.Kind {
		case persistence.KindSetting:
			if row, _ := fact.Find(key.ID); row.Restore == fact.Dropped || row.Restore == fact.Revoked {
				value = nil
			}
		case persistence.KindCursor:
			value = state.EncodeCursor(rev, 0)
		case persistence.KindTombstone:
			raised := *value.(*persistence.Tombstone)
			raised.Epoch += 1000
			value = &raised
		case persistence.KindNode:
			got, _ := s.Node(key.ID)
			d, err := rules.FromBackup(node.Env{Now: got.UpdatedAt, Self: node.Owner{Name: "c1"}}, value.(*node.Node))
			require.NoError(t, err)
			d.Node.Owner.Epoch += 1000
			d.Node.NoteRestore(got.ForgottenWriteEnds().Add(-2 * time.Hour))
			d.Node.Outer++
			value = d.Node
		}
		if slices.Contains(kindFates[fact.Dropped], key.Kind) {
			value = nil
		}
		after[key] = value
	}
	return after
}

// verifyAndRestore takes a folder and its backup, both under the new key, through the rest of their life.
func (want records) verifyAndRestore(t *testing.T, dir string, backup []byte) {
	require.NotContains(t, string(backup), sampleSecret)
	report, err := archive.CheckDir(dir, newKeys, nil)
	require.NoError(t, err)
	require.NoError(t, report.Err())
	report, err = archive.CheckBackup(bytes.NewReader(backup), newKeys, nil)
	require.NoError(t, err)
	require.NoError(t, report.Err())
	want.assertIn(t, openFolder(t, dir, storetest.OtherKey), "a rotation")

	fresh := t.TempDir()
	out, err := archive.Restore(bytes.NewReader(backup), archive.RestoreConfig{Dir: fresh, Name: "c1", Keys: newKeys})
	require.NoError(t, err)
	assert.Equal(t, 2, out.Unknown)
	s := openFolder(t, fresh, storetest.OtherKey)
	want.restored(t, s, out.Rev).assertIn(t, s, "a restore")
}

func TestEveryKindLivesThroughSnapshotRotationBackupAndRestore(t *testing.T) { // L1, L3, L5
	dir := t.TempDir()
	s, want := fillFolder(t, dir, clusterversion.Newest)
	_, err := s.Compact(t.Context(), func(string, uint64, uint64) {})
	require.NoError(t, err)
	require.NoError(t, s.Close())

	inUse, err := datadir.Folder(dir).StateInUse()
	require.NoError(t, err)
	require.NoError(t, os.RemoveAll(inUse))
	s = openFolder(t, dir, storetest.GoldenKey)
	want.assertIn(t, s, "a start from the snapshot")

	require.NoError(t, s.Keys.Rotate(storetest.OtherKey))
	testwait.Until(t, "the rotation to end", func() bool { return s.Keys.Rotation().From == "" })
	backup := storetest.Backup(t, s)
	require.NoError(t, s.Close())
	want.verifyAndRestore(t, dir, backup)
}
