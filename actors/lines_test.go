// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/fair"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// linesOf returns the lines of the commits that follow from an action.
func (w *world) linesOf(action func()) (lines []fair.Line) {
	for _, tx := range w.commitsOf(action) {
		lines = append(lines, tx.Line)
	}
	return lines
}

func (w *world) commitsOf(action func()) []persistence.Tx {
	var mu sync.Mutex
	var commits []persistence.Tx
	w.store.SetHook(func(tx persistence.Tx) memory.Fault {
		mu.Lock()
		defer mu.Unlock()
		commits = append(commits, tx)
		return memory.Fault{}
	})
	action()
	time.Sleep(20 * time.Second) // longer than a takeover waits
	w.store.SetHook(nil)
	mu.Lock()
	defer mu.Unlock()
	return commits
}

func TestAnOperationStaysInTheLineThatBeganIt(t *testing.T) { // Q1
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Policy.ForcePower = true })
		id := w.create(nil)
		w.must(id, node.SetProvision{Verb: "manage"})
		w.wait(id, "manageable", idle)
		ask := func(meta node.Meta, target node.PowerState) func() {
			return func() {
				_, err := w.f.Do(t.Context(), id, meta, node.SetPower{Target: target})
				require.NoError(t, err)
			}
		}
		both := func(l fair.Line) []fair.Line {
			return []fair.Line{l, {Caller: l.Caller, Class: l.Class, Continues: true}}
		}
		assert.Equal(t, both(fair.Line{Caller: 1}), w.linesOf(ask(node.Meta{Caller: 1, Rank: node.RankCommand}, node.PowerOff)), "a request")
		assert.Equal(t, both(fair.Line{Caller: 2, Class: fair.Job}), w.linesOf(ask(node.Meta{Caller: 2, Rank: node.RankBulk}, node.PowerOn)), "a job")

		w.m.set(func() { w.m.power = node.PowerOff })
		assert.Equal(t, both(fair.Line{Class: fair.Automatic}), w.linesOf(func() { w.round(id) }), "a forced power-on")

		w.m.set(func() { w.m.gate = make(chan struct{}) })
		ask(node.Meta{By: "alice", Caller: 3}, node.PowerOff)()
		w.end()
		w.m.set(func() { w.m.gate = nil })
		takeOver := func() { w.start(node.Owner{Name: "c1", Incarnation: 8}, nil) }
		claim := fair.Line{Caller: fair.Caller("alice"), Class: fair.Job}
		outcome := fair.Line{Caller: claim.Caller, Class: fair.Request, Continues: true}
		assert.Equal(t, []fair.Line{claim, outcome}, w.linesOf(takeOver), "only the claim of a takeover gives way")
	})
}

func TestOnlyAJobsSwitchingAndVerifyingIsUnhurried(t *testing.T) { // Q1
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.create(nil)
		for _, x := range []struct {
			rank      node.Rank
			msg       node.Msg
			unhurried bool
		}{
			{node.RankBulk, node.SetProvision{Verb: "manage"}, true},
			{node.RankBulk, node.SetPower{Target: node.PowerOn}, true},
			{node.RankCommand, node.SetPower{Target: node.PowerOff}, false},
			{node.RankBulk, node.SetProvision{Verb: "provide"}, false},
		} {
			commits := w.commitsOf(func() {
				_, err := w.f.Do(t.Context(), id, node.Meta{Rank: x.rank}, x.msg)
				require.NoError(t, err)
			})

			require.NotEmpty(t, commits)
			for _, tx := range commits {
				assert.Equal(t, x.unhurried, tx.Unhurried, "%+v", x)
			}
		}
	})
}

func TestAllAgentsShareOneLine(t *testing.T) { // Q1
	assert.Equal(t, requestLine(node.Meta{Caller: 1}, node.Heartbeat{}), requestLine(node.Meta{Caller: 2}, node.Lookup{}))
}

func TestACallerWhoFillsAllPlacesLeavesRoomForAnother(t *testing.T) { // Q1
	bubble.Test(t, func(t *testing.T) {
		const most, script, person = 64, 1, 2
		w := newWorld(t, func(c *Config) { c.MaxWaiting, c.MaxOperations = most, most })
		ids := make([]string, most+2)
		for i := range ids {
			ids[i] = w.create(nil)
		}
		ask := func(caller uint32, id string) error {
			_, err := w.f.Do(context.Background(), id, node.Meta{Caller: caller, Rank: node.RankCommand}, node.SetPower{Target: node.PowerOn})
			return err
		}
		log := &gated{open: make(chan struct{})}
		w.store.SetHook(log.hook)
		w.m.set(func() { w.m.gate = make(chan struct{}) }) // silent BMCs
		var all sync.WaitGroup
		for _, id := range ids[:most] {
			all.Go(func() { assert.NoError(t, ask(script, id)) })
		}
		synctest.Wait()
		require.ErrorContains(t, ask(script, ids[most]), "requests wait for their nodes already")
		all.Go(func() {
			_, err := w.f.Do(t.Context(), ids[most+1], node.Meta{Caller: person, Rank: node.RankCommand}, node.SetMaintenance{})
			assert.NoError(t, err)
		})
		synctest.Wait()
		close(log.open)
		all.Wait()

		require.NoError(t, ask(script, ids[most]))
		synctest.Wait()
		require.NoError(t, ask(person, ids[most+1]))
		synctest.Wait()
		w.m.set(func() { assert.Equal(t, most+1, w.m.entered, "the person's command needs no slot of the script") })
		assert.Equal(t, 1, w.f.Stats().Queued)
	})
}
