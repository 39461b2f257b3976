// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// GoldenKey seals what the golden files hold.
var GoldenKey = bytes.Repeat([]byte{42}, 32)

// OtherKey is another cluster key.
var OtherKey = bytes.Repeat([]byte{43}, 32)

// GoldenTime is when goldenTx was made.
var GoldenTime = time.Date(2026, 3, 1, 12, 0, 0, 5000, time.UTC)

// GoldenTx has every kind of record and part. The golden files hold it as version 1 wrote it.
func GoldenTx() persistence.Tx {
	yes := true
	n := &node.Node{
		UUID: "33333333-0000-4000-8000-000000000001", Name: "golden", Driver: "ipmi", AutomatedClean: &yes,
		DriverInfo: map[string]any{"ipmi_address": "10.0.0.1", "ipmi_password": "s3cret", "list": []any{map[string]any{"token": "t"}}},
		Extra:      map[string]any{"text": "ferrite-sealed:1:mine", "n": 1.5},
		Interfaces: map[string]string{"power": "ipmitool"}, Traits: []string{"CUSTOM_A"},
		PowerState: node.PowerOn, ProvisionState: node.Active, CreatedAt: GoldenTime,
		Owner:  node.Owner{Name: "c1", Incarnation: 1<<63 + 1, Epoch: 3},
		Intent: &node.Intent{ID: "op", Verb: "power", Class: node.Repeat, Since: GoldenTime, Timeout: time.Minute, Steps: []node.StepSpec{{Step: "s", Args: map[string]any{"password": "p"}}}},
	}
	p := &inventory.Port{UUID: "33333333-0000-4000-8000-000000000002", NodeUUID: n.UUID, Address: "52:54:00:00:00:01", PXEEnabled: true}
	key := func(k persistence.Kind, id string) persistence.Key { return persistence.Key{Kind: k, ID: id} }
	return persistence.Tx{
		If: []persistence.Cond{{Key: key(persistence.KindNode, n.UUID)}, {Key: key(persistence.KindSetting, "gone")}},
		Put: []persistence.Put{
			{Key: key(persistence.KindNode, n.UUID), Value: n, Uniq: []string{"name/golden"}},
			{Key: key(persistence.KindPort, p.UUID), Value: p, Uniq: []string{"mac/52:54:00:00:00:01"}},
			{Key: key(persistence.KindHistory, n.UUID+"/1"), Value: &node.Entry{UUID: "e", Node: n.UUID, CreatedAt: GoldenTime, Severity: "INFO", Event: "made"}},
			{Key: key(persistence.KindTombstone, "dead"), Value: &persistence.Tombstone{Epoch: 9, Deleted: GoldenTime}},
			{Key: key(persistence.KindSetting, "valid"), Value: []byte("10s")},
			{Key: key(persistence.KindCursor, "nats"), Value: []byte{7: 1, 11: 2}},
			{Key: key(persistence.KindConductor, "c1"), Value: []byte("{}")},
		},
		Del:       []persistence.Key{key(persistence.KindSetting, "gone")},
		DelPrefix: []persistence.Key{key(persistence.KindHistory, "old/")},
		Events:    []persistence.Event{{Subject: "a.b", Node: n.UUID, Body: []byte(`{"x":1}`)}, {Subject: "a.c"}},
	}
}

// Secret is the password of the node with that number in fill.
func Secret(i int) string { return fmt.Sprintf("plain-secret-%d", i) }

// Commit commits tx or fails the test.
func Commit(t *testing.T, s persistence.Store, tx persistence.Tx) node.Rev {
	t.Helper()
	rev, err := s.Commit(t.Context(), tx)
	require.NoError(t, err)
	return rev
}

// Backup is a store's backup.
func Backup(t *testing.T, s persistence.Store) []byte {
	t.Helper()
	var b bytes.Buffer
	if _, err := s.Backup(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// Fill gives a store nodes that have secrets, a port and history each, and a tombstone, a cursor and notifications.
func Fill(t *testing.T, s persistence.Store, nodes int) {
	t.Helper()
	for i := range nodes {
		uuid := fmt.Sprintf("44444444-0000-4000-8000-%012d", i)
		n := &node.Node{UUID: uuid, Name: fmt.Sprintf("n%d", i), DriverInfo: map[string]any{"ipmi_password": Secret(i)}, Owner: node.Owner{Name: "c1", Epoch: uint64(i)}}
		p := &inventory.Port{UUID: fmt.Sprintf("55555555-0000-4000-8000-%012d", i), NodeUUID: uuid, Address: fmt.Sprintf("52:54:00:00:00:%02x", i)}
		nk, pk := persistence.Key{Kind: persistence.KindNode, ID: uuid}, persistence.Key{Kind: persistence.KindPort, ID: p.UUID}
		Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: nk}}, Put: []persistence.Put{
			{Key: nk, Value: n, Uniq: []string{"name/" + n.Name}},
			{Key: pk, Value: p, Uniq: []string{"mac/" + p.Address}},
			{Key: persistence.Key{Kind: persistence.KindHistory, ID: uuid + "/1"}, Value: &node.Entry{UUID: "e", Node: uuid, Event: "made"}},
		}, Events: []persistence.Event{{Subject: "made", Node: uuid, Body: []byte("{}")}}})
	}
	for k, v := range map[persistence.Key]any{
		{Kind: persistence.KindTombstone, ID: "dead"}: &persistence.Tombstone{Epoch: 9}, {Kind: persistence.KindSetting, ID: "cluster_id"}: []byte("old"), {Kind: persistence.KindSetting, ID: "valid"}: []byte("10s"),
		{Kind: persistence.KindConductor, ID: "c1"}: []byte("{}"), {Kind: persistence.KindConductor, ID: "gone"}: []byte("{}"),
	} {
		Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: k}}, Put: []persistence.Put{{Key: k, Value: v}}})
	}
	require.NoError(t, s.SetCursor(t.Context(), "nats", 1, 0))
}
