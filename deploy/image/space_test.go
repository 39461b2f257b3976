// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type neighbor struct {
	dir          string
	spare, freed int64
}

func (n *neighbor) Spare() (string, int64) { return n.dir, n.spare }
func (n *neighbor) GiveWay(bytes int64)    { n.freed += bytes }

func TestANeighborGivesWayOnlyIfThatHelps(t *testing.T) {
	const keepFree = 1 << 60
	for n, helps := range map[*neighbor]bool{
		{dir: t.TempDir(), spare: keepFree}: true,
		{dir: t.TempDir(), spare: 1 << 20}:  false,
		{dir: "/proc", spare: keepFree}:     false, // another file system
	} {
		c := newCache(t, Config{KeepFree: keepFree, Neighbor: n})
		assert.Equal(t, helps, c.checkRoom("key", 100) == nil, n)
		require.Zero(t, n.freed, "a check deletes nothing")

		assert.Equal(t, helps, c.reserve(&entry{key: "key"}, 100) == nil, n)
		assert.Equal(t, helps, n.freed > 0, n)
	}
}
