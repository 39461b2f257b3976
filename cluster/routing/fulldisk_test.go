// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/cluster"
)

func TestALowDiskGivesNodesOnlyToAConductorWithRoom(t *testing.T) {
	self, start := cluster.Member{Name: "c1"}, time.Now()
	var d lowDisk
	at := func(second time.Duration, low bool, other cluster.Member) bool {
		other.Name = "c2"
		return d.givesAway(start.Add(second*time.Second), low, self, cluster.NewView(1, []cluster.Member{self, other}))
	}
	assert.False(t, at(0, true, cluster.Member{}), "a compaction may help")
	assert.True(t, at(2, true, cluster.Member{}))
	for _, other := range []cluster.Member{{Full: true}, {Cut: true}, {Draining: true}, {Group: "other"}} {
		assert.False(t, at(3, true, other), "%+v", other)
	}
	assert.True(t, at(4, false, cluster.Member{}), "the room may not last")
	assert.False(t, at(14, false, cluster.Member{}))
}
