// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// Each operation here waits longer for its intent than a permit lasts, and so does any further commit.
func TestABacklogLongerThanAPermitCausesNoCommitsAndFailsNothing(t *testing.T) { // S9
	bubble.Test(t, func(t *testing.T) {
		const nodes = 40
		w := newWorld(t, nil)
		ids := make([]string, nodes)
		for i := range ids {
			ids[i] = w.create(nil)
		}
		w.m.set(func() { w.m.deaf = true }) // all nodes have this one machine, which must be off for each of them
		commits := w.f.Stats().Commits
		w.store.SetHook(func(persistence.Tx) memory.Fault { time.Sleep(time.Second); return memory.Fault{} })
		defer w.store.SetHook(nil)
		var requests sync.WaitGroup
		for _, id := range ids {
			requests.Go(func() {
				_, err := w.do(id, node.SetPower{Target: node.PowerOn, Timeout: time.Minute})
				assert.NoError(t, err)
			})
		}
		requests.Wait()
		time.Sleep(time.Second)
		w.m.set(func() { w.m.power = node.PowerOn })
		time.Sleep(3 * nodes * time.Second)

		for _, id := range ids {
			n, _ := w.store.Node(id)
			require.True(t, idle(n))
			require.Equal(t, node.PowerOn, n.PowerState, n.LastError)
		}
		w.m.set(func() { assert.GreaterOrEqual(t, len(w.m.commands), nodes) })
		assert.EqualValues(t, 2*nodes, w.f.Stats().Commits-commits, "an intent and an outcome each")
		assert.GreaterOrEqual(t, w.f.Stats().Renewed, uint64(nodes-4), "all but the first few have waited for half a permit")
	})
}
