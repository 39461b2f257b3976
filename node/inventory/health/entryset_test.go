// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestAnEntryIsNewWhereverItSorts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var log []Print
		var set EntrySet
		var arrived uint32
		for range 6 {
			log = log[rapid.IntRange(0, len(log)/2).Draw(t, "dropped"):]
			before, clockIsLost := arrived, rapid.Bool().Draw(t, "clock is lost") && !slices.ContainsFunc(log, func(p Print) bool { return p.At < 1e9 })
			for range rapid.SampledFrom([]int{0, 1, 3, 300}).Draw(t, "added") {
				arrived++
				p := Print{Digest: arrived, At: 1e9 + int64(arrived)}
				if clockIsLost && arrived <= before+3 {
					p.At = int64(arrived)
				}
				log = append(log, p)
			}
			rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "order"), 0)).Shuffle(len(log), func(i, j int) { log[i], log[j] = log[j], log[i] })
			// With more entries than digests, a wrong time among the older ones can hide an entry that replaces a dropped one.
			exact := set.Older == 0 || set.From >= 1e9
			var fresh []int
			if fresh, set = set.Next(log); exact {
				require.Len(t, fresh, int(arrived-before))
				require.False(t, slices.ContainsFunc(fresh, func(i int) bool { return log[i].Digest <= before }))
			}
			require.LessOrEqual(t, len(set.Digests), 1024)
			again, _ := set.Next(log)
			require.Empty(t, again)
		}
	})
}

func TestEqualEntriesAreCounted(t *testing.T) {
	for _, size := range []int{2, 1000} {
		log := make([]Print, size)
		_, set := EntrySet{}.Next(log)
		fresh, _ := set.Next(append(log, Print{}))
		assert.Len(t, fresh, 1)
	}
}
