// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/storage"
)

// stepsRig is a replica that proposes, and one that only gets the log.
type stepsRig struct {
	t                  *testing.T
	proposer, follower *Replica
	rev                node.Rev
}

var flowKey = persistence.Key{Kind: persistence.KindNode, ID: "u"}

func newStepsRig(t *testing.T) *stepsRig {
	r := &stepsRig{t: t, proposer: goldenReplica(t)}
	r.follower = NewReplica(r.proposer.Codec, Bounds{}, storage.NewTree(), func(err error) { t.Error(err) })
	return r
}

// apply returns the bytes that the entry adds to the log.
func (r *stepsRig) apply(e *Entry, err error) (log []byte) {
	r.t.Helper()
	require.NoError(r.t, err)
	for _, e := range append(e.Ahead, e) {
		require.NoError(r.t, e.Stamp(node.Node{}.CreatedAt))
		r.rev++
		data := e.Encode()
		_, err = r.follower.Codec.Read(data) // as the leader checks a forwarded entry
		require.NoError(r.t, err)
		r.proposer.Remember(e, nil)
		for _, replica := range []*Replica{r.proposer, r.follower} {
			require.NoError(r.t, replica.Apply([]LogEntry{{Rev: r.rev, Data: data}})[0].Err)
		}
		log = append(log, data...)
	}
	return log
}

// write commits a flow with these steps, and checks that every reader gets exactly them.
func (r *stepsRig) write(steps []node.StepSpec, paused bool) []byte {
	r.t.Helper()
	n := &node.Node{UUID: "u", Intent: &node.Intent{ID: "op", Steps: steps}, InstanceInfo: map[string]any{"configdrive": "https://example.org/drive"}}
	if paused {
		n.Intent, n.Paused = &node.Intent{ID: "power"}, n.Intent
	}
	cur, _ := r.proposer.Get(flowKey)
	log := r.apply(r.proposer.Prepare(persistence.Tx{If: []persistence.Cond{{Key: flowKey, Rev: cur.Rev}}, Put: []persistence.Put{{Key: flowKey, Value: n}}}))
	require.Nil(r.t, n.StoredSteps, "the writer's value is not changed")
	r.has(steps)
	return log
}

func (r *stepsRig) has(steps []node.StepSpec) {
	r.t.Helper()
	loaded, err := r.follower.Load(r.follower.store.Storage)
	require.NoError(r.t, err)
	for name, x := range map[string]*index{"proposer": r.proposer.x, "follower": r.follower.x, "restart": loaded.x} {
		n := x.recs[flowKey].Value.(*node.Node)
		require.Equal(r.t, steps, stepsOf(n), name)
		require.Equal(r.t, "https://example.org/drive", n.InstanceInfo["configdrive"])
	}
}

func (r *stepsRig) stored() *node.StoredSteps {
	n, _ := r.follower.Node("u")
	return n.StoredSteps
}

func numberedSteps(name string, count int) (steps []node.StepSpec) {
	for i := range count {
		steps = append(steps, node.StepSpec{Interface: "bios", Step: name, Args: map[string]any{"n": float64(i), "password": fmt.Sprint("hunter", i)}})
	}
	return steps
}

func TestLongListOfStepsIsWrittenOnce(t *testing.T) {
	r, steps := newStepsRig(t), numberedSteps("a", 300)
	r.apply(r.proposer.Prepare(SwitchFormats()))
	assert.NotContains(t, string(r.write(steps, false)), "hunter")
	first := r.stored().Ref
	for name, list := range map[string][]node.StepSpec{
		"the next step":    steps[1:],
		"a copy":           numberedSteps("a", 300)[150:],
		"with follow-ups":  slices.Concat(steps[7:8], numberedSteps("b", 2), steps[8:]),
		"close to the end": steps[295:],
	} {
		for _, paused := range []bool{false, true} {
			assert.Less(t, len(r.write(list, paused)), 3<<10, name)
			assert.Equal(t, first, r.stored().Ref, name)
		}
	}

	assert.Contains(t, string(r.write(slices.Concat(numberedSteps("b", 2), steps[8:]), false)), `"StoredSteps":{"Op":"op","Own":2,"From":8}`, "stored names (L1)")

	r.write(slices.Concat(numberedSteps("planned", 200), steps[299:]), false)
	second := r.stored().Ref
	_, err := r.follower.Large(first)
	require.ErrorIs(t, err, persistence.ErrLargeGone, "a list that has changed replaces the old one")

	r.write(steps[298:], false)
	assert.Nil(t, r.stored(), "a short list is in the record")
	_, err = r.follower.Large(second)
	require.ErrorIs(t, err, persistence.ErrLargeGone)
}

func TestStepsOfAnOlderRecordSurviveResealing(t *testing.T) {
	r, steps := newStepsRig(t), numberedSteps("a", 300)
	reseal := func() {
		e, _, err := r.proposer.ResealEntry([]persistence.Key{flowKey})
		r.apply(e, err)
	}
	r.write(steps, true)
	require.Nil(t, r.stored(), "the old formats have no large values")
	r.apply(r.proposer.Prepare(SwitchFormats()))
	reseal()
	require.NotNil(t, r.stored())
	r.has(steps)

	steps = slices.Concat(numberedSteps("b", 1), steps[100:])
	r.write(steps, true)
	reseal()
	r.has(steps)
}
