// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package witness

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

func TestLearningIsPacedAndComparingIsNot(t *testing.T) { // I1
	bubble.Test(t, func(t *testing.T) {
		var begun atomic.Int64
		w := New(Config{Context: t.Context(), Node: func(string) (*node.Node, bool) {
			begun.Add(1)
			return nil, false
		}})
		answered := func(q node.Question) int {
			for i := range 1000 {
				w.Ask(fmt.Sprint(i), q)
				synctest.Wait() // so the number of open questions limits nothing
			}
			return int(begun.Swap(0))
		}
		assert.Equal(t, 100, answered(node.LearnMachine))
		assert.Equal(t, 1000, answered(node.CompareMachine))
		time.Sleep(time.Second / 2)
		assert.Equal(t, 50, answered(node.LearnMachine))
	})
}
