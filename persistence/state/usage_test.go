// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func TestTheTallyFollowsAnyChangesInAnyOrder(t *testing.T) { // A5
	ids := rapid.SampledFrom([]string{"a", "b", "c"})
	projects := rapid.SampledFrom([]string{"", "red", "blue"})
	rapid.Check(t, func(t *rapid.T) {
		r := &Replica{x: newIndex()}
		for range 30 {
			id, owner, name := ids.Draw(t, "id"), projects.Draw(t, "owner"), rapid.String().Draw(t, "name")
			value := rapid.SampledFrom([]any{
				&node.Node{UUID: id, Name: name, PlacedOwner: owner, Lessee: projects.Draw(t, "lessee")},
				&inventory.Port{UUID: id, Name: name, NodeUUID: ids.Draw(t, "node")},
				&inventory.Allocation{UUID: id, Name: name, PlacedOwner: owner},
			}).Draw(t, "record")
			key := persistence.Key{Kind: persistence.KindFor(value), ID: id}
			if old := r.x.get(key); old != nil {
				r.x.drop(old)
			}
			if rapid.Bool().Draw(t, "stays") {
				r.x.put(&Stored{Key: key, Value: value})
			}

			leased := persistence.Account{Owner: "red", Lessee: "blue"}
			want := persistence.Usage{Own: recount(r, persistence.Account{Owner: "red"}), Leased: recount(r, leased), ToLessee: recount(r, leased)}
			require.Equal(t, want, r.Usage(leased))
		}

		for _, rec := range recordsOf(r.x) {
			r.x.drop(rec)
		}
		require.Equal(t, newTally(), r.x.tally)
	})
}

func recordsOf(x *index) map[persistence.Key]*Stored {
	all := map[persistence.Key]*Stored{}
	for _, tree := range x.byID {
		tree.Ascend(func(r *Stored) bool {
			all[r.Key] = r
			return true
		})
	}
	return all
}

// recount sums up an account from all records.
func recount(r *Replica, a persistence.Account) (sum persistence.Amount) {
	for key, rec := range recordsOf(r.x) {
		holder := rec
		if port, ok := rec.value().(*inventory.Port); ok {
			holder = r.x.recs[persistence.Key{Kind: persistence.KindNode, ID: port.NodeUUID}]
		}
		if holder == nil || accountOf(holder.Value) != a {
			continue
		}

		sum.Weight += persistence.Weight(rec.value())
		if key.Kind == persistence.KindNode {
			sum.Nodes++
		}
	}
	return sum
}

// listing returns an allocation whose extra repeats a JSON value.
func listing(t *testing.T, item string, count int) *inventory.Allocation {
	x := &inventory.Allocation{PlacedOwner: "red"}
	text := `{"Extra":{"list":[` + strings.Repeat(item+",", count-1) + item + `]}}`
	require.NoError(t, jsonvalue.Decode([]byte(text), x))
	return x
}

func TestAWeightIsCloseToTheMemoryOfItsRecord(t *testing.T) { // A5
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // empties the pools
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	wide := `{"k":1`
	for i := range 30 {
		wide += fmt.Sprintf(`,"k%d":1.5`, i)
	}

	for _, item := range []string{`{"a":1}`, `{}`, `[[[1.5]]]`, `"` + strings.Repeat("x", 100) + `"`, wide + "}"} {
		each := persistence.Weight(listing(t, item, 100)) / 100
		x := listing(t, item, 8<<20/each) // far more than what other goroutines allocate meanwhile
		with := heap()
		weight := float64(persistence.Weight(x))
		ratio := weight / (with - heap())
		t.Logf("%.20s: %.2f", item, ratio)
		assert.InDelta(t, 1.3, ratio, 0.7, item)
	}
}

func TestTheRingDoesNotKeepManyDeletedRecordsThatSwell(t *testing.T) { // A5
	r := &Replica{x: newIndex()}
	value := listing(t, `{"a":1}`, 2000)
	for rev := range node.Rev(60) {
		rec := &Stored{Key: persistence.Key{Kind: persistence.KindAllocation}, Value: value, size: 16_000}
		r.x.put(rec)
		(&applying{r: r}).show(&plan{rev: rev + 1, gone: []*Stored{rec}})
	}

	kept := len(r.ring.list) - r.ring.head
	assert.LessOrEqual(t, kept*persistence.Weight(value), usualSwell*minRingBytes)
}

func BenchmarkTally(b *testing.B) {
	object := map[string]any{}
	for i := range 10 {
		object[fmt.Sprint("key", i)] = "value"
	}
	n := &node.Node{PlacedOwner: "red", DriverInfo: object, Properties: object, InstanceInfo: object, DriverInternalInfo: object, Intent: &node.Intent{}}
	rec := &Stored{Key: persistence.Key{Kind: persistence.KindNode}, Value: n}

	sums := newTally()
	for b.Loop() {
		sums.add(rec)
		sums.remove(rec)
	}
}
