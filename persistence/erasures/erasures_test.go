// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package erasures

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

var start = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

// storeOf stores records, which end an hour apart.
func storeOf(t *testing.T, records []node.Erasure) persistence.Store {
	store := memory.New(memory.Options{})
	t.Cleanup(func() { _ = store.Close() })
	var puts []persistence.Put
	for i, e := range records {
		e.UUID, e.FinishedAt = fmt.Sprintf("%06d", i), start.Add(time.Duration(i)*time.Hour)
		puts = append(puts, Put(&e))
	}
	for part := range slices.Chunk(puts, 500) {
		_, err := store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: part[0].Key}}, Put: part})
		require.NoError(t, err)
	}
	return store
}

func uuids(store persistence.Store, q Query) (all, markers []string) {
	for more := true; more; more = q.Marker != "" {
		var page []*node.Erasure
		page, q.Marker = Page(store, q)
		for _, e := range page {
			all = append(all, e.UUID)
		}
		markers = append(markers, q.Marker)
	}
	slices.Sort(all)
	return all, markers
}

func everything(*node.Erasure) bool { return true }

func TestRecordsExpire(t *testing.T) {
	store := storeOf(t, slices.Repeat([]node.Erasure{{NodeUUID: "a"}}, 1202))
	keeper := Keeper{Store: store, Limits: Limits{Retention: 2 * time.Hour}}
	require.NoError(t, keeper.Trim(t.Context(), start.Add(1202*time.Hour)))
	left, _ := uuids(store, Query{Limit: 1, Wants: everything})
	assert.Equal(t, []string{"001200", "001201"}, left)
}

func TestTheBusyLoseOnlyTheirOwnRecords(t *testing.T) { // D6
	quiet := node.Erasure{Owner: "o1", NodeUUID: "n000", Former: node.Tenant{Lessee: "p000"}}
	for name, busy := range map[string]func(e *node.Erasure, i int){
		"a node":                       func(e *node.Erasure, _ int) { e.NodeUUID = "n001" },
		"the node's next lessee":       func(e *node.Erasure, _ int) { e.Former.Lessee = "p001" },
		"a lessee with many nodes":     func(e *node.Erasure, i int) { e.Former.Lessee, e.NodeUUID = "p001", fmt.Sprint("n", 100+i) },
		"an owner that names a lessee": func(e *node.Erasure, i int) { e.Owner, e.Former.Lessee = "o2", fmt.Sprint("p", 100+i) },
	} {
		records := slices.Repeat([]node.Erasure{quiet}, 103)
		for i := 3; i < len(records); i++ {
			busy(&records[i], i)
		}
		store := storeOf(t, records)
		var size int64
		store.Scan(persistence.KindErasure, "", func(r persistence.Record) bool { size = sizeOf(r); return false })

		keeper := Keeper{Store: store, Limits: Limits{MaxBytes: 7 * size}, Logger: slog.New(slog.DiscardHandler)}
		require.NoError(t, keeper.Trim(t.Context(), start))
		left, _ := uuids(store, Query{Limit: 100, Wants: everything})
		assert.Equal(t, []string{"000000", "000001", "000002", "000099", "000100", "000101", "000102"}, left, name)
	}
}

func TestALongSearchGoesOnWithoutNamingOtherNodes(t *testing.T) { // A2
	records := make([]node.Erasure, mostRead+100)
	for i := range records {
		records[i].NodeUUID = fmt.Sprintf("%04x-rest", i)
	}
	wants := func(e *node.Erasure) bool { return e.UUID == "000001" || e.UUID == "020016" }
	found, markers := uuids(storeOf(t, records), Query{Limit: 10, Wants: wants})
	assert.Equal(t, []string{"000001", "020016"}, found)
	assert.Equal(t, []string{"4e2", ""}, markers)
}
