// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package renewal

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// turns runs nodes that stay due for a while, and returns their turns. The last node is booting.
func turns(t *testing.T, nodes int, each, total time.Duration) (given []string) {
	var due []*node.Node
	for i := range nodes {
		due = append(due, &node.Node{UUID: fmt.Sprint(i)})
	}
	due[nodes-1].Paused = &node.Intent{}

	bubble.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), total+time.Millisecond)
		defer cancel()

		var mu sync.Mutex
		Run(ctx, func() []*node.Node { return due }, func(turn context.Context, uuid string) {
			mu.Lock()
			if turn.Err() == nil {
				given = append(given, uuid)
			}
			mu.Unlock()
			time.Sleep(each)
		})
	})
	return given
}

func TestTheRateIsBounded(t *testing.T) { // S25
	require.Len(t, turns(t, 1000, 0, time.Minute), 300)
	require.Len(t, turns(t, 1, 0, time.Hour), 16, "the pauses grow")
}

func TestFourGoAtOnceAndABootingMachineGoesFirst(t *testing.T) {
	require.ElementsMatch(t, []string{"999", "0", "1", "2"}, turns(t, 1000, time.Minute, 10*time.Second))
}

func TestFailingNodesStarveNoOthers(t *testing.T) {
	given := turns(t, 1000, 0, 210*time.Second)
	slices.Sort(given)
	require.Len(t, slices.Compact(given), 1000)
}
