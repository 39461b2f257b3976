// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/persistence"
)

// movedOnly is a log without changes.
type movedOnly struct {
	persistence.ChangeLog
	moved uint64
}

func (*movedOnly) Applied() node.Rev                                       { return 1 }
func (*movedOnly) Deltas(_, _ node.Rev, _ int) ([]persistence.Delta, bool) { return nil, true }
func (l *movedOnly) Moved() uint64                                         { return l.moved }

func TestAnIndexInUseDropsNodesFromBeforeAMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stored, log := &node.Node{UUID: "u"}, &movedOnly{}
		all := NewIndexes(func(_ *node.Node, fn func(*node.Node) bool) { fn(stored) }, log)
		defer all.Clear()
		listed := func() (got *node.Node) {
			all.Walk(Query{SortKey: "name"}, nil, func(n *node.Node) bool { got = n; return true })
			return got
		}
		old := listed()
		stored, log.moved = &node.Node{UUID: "u"}, 1
		assert.Same(t, old, listed(), "a long move must not cost each list a new index")
		time.Sleep(indexRenew)
		assert.Same(t, stored, listed())
	})
}
