// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/storetest"
)

func fullNode() *node.Node {
	n := &node.Node{}
	setAll(reflect.ValueOf(n).Elem(), "node")
	n.StoredSteps.Ref.ID, n.StoredSteps.List = strings.Repeat("0", seal.LargeIDLen), nil // as it is encoded
	n.Hardware.Inventory = node.ComponentList{}
	n.Guard, n.Installer, n.OpenCleanUp = node.Guard{}, nil, nil // a node with these is always decoded
	return n
}

func requireReadsAsDecoded(t require.TestingT, c *Codec, n *node.Node) {
	requirePutReadsAsDecoded(t, c, persistence.Put{Key: persistence.Key{Kind: persistence.KindNode, ID: n.UUID}, Value: n})
}

func requirePutReadsAsDecoded(t require.TestingT, c *Codec, put persistence.Put) {
	data, err := c.Encode(put.Key, put.Value)
	require.NoError(t, err)
	want, errDecode := c.Decode(put.Key, data)
	got, err := c.readBack(put, data, nil)
	require.Equal(t, errDecode == nil, err == nil)
	require.Equal(t, want, got)
}

func TestCopyOfANodeHasEveryFieldAndIsIndependent(t *testing.T) {
	n := fullNode()
	requireReadsAsDecoded(t, testCodec(t, storetest.GoldenKey), n)
	copied, ok := copyNode(n, nil)
	require.True(t, ok, "detach does not know the type of a field")
	n.Extra["in"], n.Traits[0], n.Intent.Steps[0].Args["in"], *n.AutomatedClean = 1, "", 1, false
	copied.Rev, copied.Created = n.Rev, n.Created
	require.Equal(t, fullNode(), copied)
}

func TestProposerAndFollowersReadTheSameNode(t *testing.T) { // L4
	c := testCodec(t, storetest.GoldenKey)
	var deep any
	for range 10_001 {
		deep = []any{deep}
	}
	values := []any{
		nil, true, "", "\xff", "<\u2028>", "ferrite-sealed:2:x", "https://u:p@host/", 7, 1<<53 + 1, int64(7), 0.1, float64(1 << 62), json.Number("1.50"),
		[]any(nil),
		[]any{},
		[]string{"a"},
		map[string]any(nil),
		map[string]any{},
		map[string]string{"a": "b"},
		node.PowerOn,
	}
	changes := []func(*node.Node){
		func(n *node.Node) { n.Extra["deep"] = deep },
		func(n *node.Node) { n.Intent.Steps[0].Children[0] = "\xff" },
		func(n *node.Node) { n.Interfaces["boot"] = "\xff" },
		func(n *node.Node) { n.Paused.Till = time.Now() },
		func(n *node.Node) { n.Paused.Till = time.Now().UTC() },
		func(n *node.Node) { n.Paused, n.Traits, n.Extra, n.Interfaces = &node.Intent{}, nil, nil, nil },
		func(n *node.Node) {
			n.Intent.Steps, n.Traits, n.Extra = []node.StepSpec{}, []string{}, map[string]any{}
		},
	}
	for _, v := range values {
		for _, key := range []string{"a", "password", "\xff"} {
			changes = append(changes, func(n *node.Node) { n.Extra[key] = v }, func(n *node.Node) { n.Intent.Steps[0].Args[key] = []any{v, 1} })
		}
	}
	for _, change := range changes {
		n := fullNode()
		change(n)
		requireReadsAsDecoded(t, c, n)
	}
	rapid.Check(t, func(t *rapid.T) {
		n := fullNode()
		n.Owner.Epoch = rapid.Uint64().Draw(t, "epoch")
		n.Extra[rapid.String().Draw(t, "key")] = rapid.OneOf(rapid.Float64().AsAny(), rapid.Int().AsAny(), rapid.String().AsAny()).Draw(t, "value")
		requireReadsAsDecoded(t, c, n)
	})
}

func TestProposerAndFollowersReadTheSameTimeline(t *testing.T) { // L4
	c := testCodec(t, storetest.GoldenKey)
	full := &inventory.TimelineRecord{}
	setAll(reflect.ValueOf(full).Elem(), "timeline")
	for _, record := range []*inventory.TimelineRecord{
		full,
		{},
		{At: time.Now()},
		{At: time.Now().UTC(), Events: []inventory.TimelineEvent{}},
		{Events: []inventory.TimelineEvent{{}, {Text: "\xff"}}},
	} {
		requirePutReadsAsDecoded(t, c, persistence.Put{Key: persistence.Key{Kind: persistence.KindTimeline, ID: "n/1"}, Value: record})
	}
}

func TestASwitchedNodeSharesItsUnchangedObjects(t *testing.T) { // L4
	c := testCodec(t, storetest.GoldenKey)
	before := fullNode()
	before.Intent.Verb = node.VerbPower
	key := persistence.Key{Kind: persistence.KindNode, ID: before.UUID}

	for name, x := range map[string]struct {
		ends, changes, shares bool
	}{
		"under way":              {shares: true},
		"under way, and changed": {changes: true, shares: true},
		"at rest":                {ends: true, shares: true},
		"at rest, and changed":   {ends: true, changes: true},
	} {
		n := before.Clone()
		if x.ends {
			n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.SwitchedAtKey, "2026-01-01T00:00:00")
			n.Intent, n.Paused = nil, nil
		}
		if x.changes {
			n.Extra = node.With(n.Extra, "count", 7) // it is read back as a float64
		}
		data, err := c.Encode(key, n)
		require.NoError(t, err)
		want, err := c.Decode(key, data)
		require.NoError(t, err)

		got, err := c.readBack(persistence.Put{Key: key, Value: n}, data, before)

		require.NoError(t, err)
		require.Equal(t, want, got, name)
		require.Equal(t, x.shares, isSameMap(before.InstanceInfo, got.(*node.Node).InstanceInfo), name)
		require.True(t, isSameMap(before.DriverInfo, got.(*node.Node).DriverInfo), name)
	}
}
