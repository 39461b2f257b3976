// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/storetest"
)

func TestStopsAreStoredAsTheClusterVersionAllows(t *testing.T) { // L1, P15
	first, last := storetest.GoldenTime, storetest.GoldenTime.Add(time.Hour)
	for version, c := range map[clusterversion.Version]struct {
		has, lacks []string
		since      time.Time
	}{
		clusterversion.V8: {[]string{`"Reason":"PDU 7; row 2\nheat"`, `"By":"ann\n"`, `"Ran":true`}, []string{`"stop"`, "WantedPower"}, last},
		clusterversion.V9: {[]string{`"Kind":"stop"`, `"WantedPower":"power on"`}, []string{`"Ran"`, `"By"`}, first},
	} {
		r := newStepsRig(t)
		r.setVersion(version)
		n := &node.Node{UUID: flowKey.ID, WantedPower: node.PowerOn, Intent: &node.Intent{ID: "op"}}
		n.AddHold(node.Hold{Kind: node.HoldBatch, Reason: "fan"})
		require.NoError(t, n.AddStop(node.Hold{Reason: "PDU 7; row 2", Author: "ann", Since: first}))
		require.NoError(t, n.AddStop(node.Hold{Reason: "heat", Since: last}))
		was, _ := r.proposer.Get(flowKey)
		r.apply(r.proposer.Prepare(persistence.Tx{If: []persistence.Cond{{Key: flowKey, Rev: was.Rev}}, Put: []persistence.Put{{Key: flowKey, Value: n}}}))

		record, err := r.follower.store.View().Get(RecordKey(flowKey))
		require.NoError(t, err)
		for _, text := range c.has {
			assert.Contains(t, string(record), text, version)
		}
		for _, text := range c.lacks {
			assert.NotContains(t, string(record), text, version)
		}

		proposed, _ := r.proposer.Node(n.UUID)
		read, _ := r.follower.Node(n.UUID)
		require.Equal(t, read, proposed) // L4
		assert.Equal(t, []node.Hold{
			{Kind: node.HoldStop, Reason: "PDU 7; row 2", Author: "ann", Since: c.since}, {Kind: node.HoldStop, Reason: "heat", Since: last},
		}, read.Stops())
		assert.Equal(t, n.Holds(), read.Holds())
		assert.True(t, read.ReturnsAfterStop())
	}
}

func TestAStopOfTheLastReleaseStaysInForce(t *testing.T) { // L1, P15
	const stored = `{"KeptOff":{"Reason":"leak\nrow 2","By":"ann","Asked":"2026-01-01T12:00:00Z","Stage":"done","Ran":true,"RanIsFinal":true}}`
	v, err := testCodec(t, storetest.GoldenKey).Decode(flowKey, append([]byte{valueVersionPlain}, stored...))
	require.NoError(t, err)

	n, asked := v.(*node.Node), time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	assert.Equal(t, []node.Hold{{Kind: node.HoldStop, Reason: "leak\nrow 2", Author: "ann", Since: asked}}, n.Stops())
	assert.Equal(t, &node.KeptOff{Stage: node.OffDone, RanIsFinal: true}, n.KeptOff)
	assert.True(t, n.ReturnsAfterStop())
}
