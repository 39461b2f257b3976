// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/internal/limits"
	"ferrite/node"
)

// inHub runs a test on a fake clock, with a hub of 24 places whose revision the test advances.
func inHub(t *testing.T, test func(t *testing.T, h *Hub, rev *atomic.Uint64)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		var rev atomic.Uint64
		test(t, NewHub(t.Context(), Config{
			Position: func() Position { return Position{Rev: node.Rev(rev.Load())} },
			Limits:   func() *limits.Limits { return &limits.Limits{Connections: 32} },
		}), &rev)
	})
}

func TestNoProjectTakesAllPlaces(t *testing.T) { // A5
	inHub(t, func(t *testing.T, h *Hub, _ *atomic.Uint64) {
		var leaves []func()
		fill := func(project string) (got int) {
			for ; ; got++ {
				leave, err := h.Join(project)
				if err != nil {
					return got
				}
				leaves = append(leaves, leave)
			}
		}
		assert.Equal(t, []int{11, 5, 3, 1, 1, 0, 3}, []int{fill("a"), fill("b"), fill("c"), fill("d"), fill("e"), fill("f"), fill("")})
		assert.Equal(t, 24, h.Waiters())
		for _, leave := range leaves {
			leave()
		}
		assert.Empty(t, h.projects)
		assert.Equal(t, []int{24, 0}, []int{fill(""), fill("a")})
	})
}

func TestAPollRunsAgainOnlyAfterACommitAndAtItsEnd(t *testing.T) {
	inHub(t, func(t *testing.T, h *Hub, rev *atomic.Uint64) {
		time.AfterFunc(10*time.Second, func() { rev.Add(1) })
		began := time.Now()
		var runs []time.Duration
		run := func() bool {
			runs = append(runs, time.Since(began).Round(time.Second))
			return false
		}
		require.NoError(t, h.Poll("", time.Minute, run, func() {}))
		assert.Equal(t, []time.Duration{0, 10 * time.Second, time.Minute}, runs)
		assert.Zero(t, h.Waiters())
	})
}
