// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/actors/monitor/visits"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/baseline"
	"ferrite/node/inventory/hardware"
	"ferrite/persistence"
	"ferrite/persistence/memory"
	"ferrite/persistence/state"
)

// counting is a store that counts its reads from the disk.
type counting struct {
	persistence.Store
	fromDisk int
	onRead   func()
}

func (c *counting) Get(k persistence.Key) (persistence.Record, bool) {
	if k.Kind.Info().OnDisk {
		if c.fromDisk++; c.onRead != nil {
			c.onRead()
		}
	}
	return c.Store.Get(k)
}

func newStore(t testing.TB) persistence.Store {
	s := memory.New(memory.Options{})
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// put stores the node n<i> with a BIOS version, as its owner does.
func put(t testing.TB, s persistence.Store, i int, version string, settings ...node.BIOSSetting) *node.Node {
	return putWith(t, s, i, version, nil, settings)
}

func putWith(t testing.TB, s persistence.Store, i int, version string, all *node.FirmwareInventory, settings []node.BIOSSetting) *node.Node {
	id, now := uuid.NewSHA1(uuid.Nil, fmt.Append(nil, i)).String(), time.Now()
	f := (*inventory.Firmware)(nil).Learnt(id, &node.Learned{Nameplate: &node.Nameplate{}, Inventory: all, Firmware: []node.FirmwareComponent{{Component: "bios", Version: version}}}, now)
	key := persistence.Key{Kind: persistence.KindNode, ID: id}
	old, _ := s.Get(key)
	_, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{
		{Key: key, Value: &node.Node{UUID: id, Name: fmt.Sprint("n", i), ProvisionState: node.Manageable, Hardware: hardware.Summarize(nil, f)}},
		{Key: persistence.Key{Kind: persistence.KindFirmware, ID: id}, Value: f},
		{Key: persistence.Key{Kind: persistence.KindBIOS, ID: id}, Value: (*inventory.BIOS)(nil).Learnt(id, settings, now)},
	}})
	require.NoError(t, err)
	n, _ := s.Node(id)
	return n
}

func wanting(name, selector, version string) *baseline.Baseline {
	return &baseline.Baseline{Name: name, Selector: selector, Firmware: []baseline.Component{{Component: "bios", Version: version}}}
}

func TestVerdictsFollowNodesAndBaselinesWithoutReadingTheDiskAgain(t *testing.T) {
	s, ctx := &counting{Store: newStore(t)}, t.Context()
	w, other := New(s), New(s)
	n := put(t, s, 1, "1")
	assert.Empty(t, w.DriftOf(n))
	require.NoError(t, other.Put(ctx, wanting("a", "n*", "2"), false))
	assert.Equal(t, "different", w.DriftOf(n))
	n = put(t, s, 1, "2")
	assert.Equal(t, "equal", w.DriftOf(n))

	s.fromDisk = 0
	counts, _ := w.Count(ctx)
	assert.Equal(t, map[baseline.State]int{baseline.Equal: 1}, counts["a"].Nodes)
	assert.Zero(t, s.fromDisk)

	require.NoError(t, other.Put(ctx, wanting("a", "n*", "2"), false), "a request may be repeated")
	require.ErrorContains(t, other.Put(ctx, wanting("a", "n*", "3"), false), "Another baseline is named a")
	require.NoError(t, other.Put(ctx, wanting("b", "n1", "2"), false))
	assert.Equal(t, "unknown", w.DriftOf(n), "two baselines select it")
	require.NoError(t, other.Delete(ctx, "b"))
	require.NoError(t, other.Put(ctx, wanting("a", "n*", "3"), true))
	assert.Equal(t, "different", w.DriftOf(n))
}

func TestTheNumberOfBaselinesIsBounded(t *testing.T) {
	w := New(newStore(t))
	for i := range maxBaselines {
		require.NoError(t, w.Put(t.Context(), wanting(fmt.Sprint("b", i), "*", "1"), false))
	}
	require.ErrorContains(t, w.Put(t.Context(), wanting("more", "*", "1"), false), "delete some")
	require.NoError(t, w.Put(t.Context(), wanting("b0", "*", "2"), true))
}

// unchangedFleet records when each node is read, and finds no news.
type unchangedFleet struct {
	mu    sync.Mutex
	reads map[string][]time.Time
}

func (f *unchangedFleet) Do(_ context.Context, uuid string, _ node.Meta, m node.Msg) (any, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.reads[uuid] = append(f.reads[uuid], time.Now())
	return node.HardwareUnchanged{Settings: len(m.(node.RefreshHardware).Settings) > 0}, nil
}

func TestARoundIsSpreadOutAndCostsFewCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const nodes, interval = 400, 8 * time.Hour
		s := newStore(t)
		w, fleet, begin := New(s), &unchangedFleet{reads: map[string][]time.Time{}}, time.Now()
		var silent string
		for i := range nodes {
			silent = put(t, s, i, "1", node.BIOSSetting{Name: "A", Value: "1"}, node.BIOSSetting{Name: "B", Value: "1"}).UUID
		}
		b := wanting("a", "!n0", "1")
		b.BIOS = map[string]string{"A": "1"}
		require.NoError(t, w.Put(t.Context(), b, false))
		before := s.Stats().Transactions

		ctx, cancel := context.WithTimeout(t.Context(), interval+interval/slots-time.Second)
		defer cancel()
		r := &Rounds{
			Watcher: w, Interval: interval, Fleet: fleet, Logger: slog.Default(),
			Visits: &visits.Scheduler{}, Place: func(n *node.Node) visits.Visit { return visits.Visit{Node: n.UUID} },
			Mine: func(*node.Node) bool { return true }, Silent: func(uuid string) bool { return uuid == silent },
		}
		require.NoError(t, r.Run(ctx))

		assert.Len(t, fleet.reads, nodes-2, "all but the silent one, and the one without a baseline")
		inHour := map[time.Duration]int{}
		for _, times := range fleet.reads {
			require.Len(t, times, 1)
			inHour[times[0].Sub(begin).Truncate(time.Hour)]++
		}
		for _, count := range inHour {
			assert.Less(t, count, nodes/5)
		}
		assert.LessOrEqual(t, s.Stats().Transactions-before, uint64(slots))

		oldest := func(filter func(*node.Node) bool) time.Time { // as another conductor sees it
			states := New(s).Report(nil, w.Set(), filter).Baselines[0].States
			return states[len(states)-1].ReadAt
		}
		answers := func(n *node.Node) bool { return n.UUID != silent }
		assert.True(t, oldest(answers).After(begin))
		assert.True(t, oldest(func(*node.Node) bool { return true }).Equal(begin))
		b.BIOS["B"] = "1"
		require.NoError(t, w.Put(t.Context(), b, true))
		assert.True(t, oldest(answers).Equal(begin), "nobody has compared the new setting")
	})
}

func TestAWaitForTheComparisonEndsAtItsDeadlineAndKeepsItsWork(t *testing.T) {
	s := &counting{Store: newStore(t)}
	w := New(s)
	for i := range 10 {
		put(t, s, i, "1")
	}
	assert.True(t, w.Ready(), "there is no baseline")
	require.NoError(t, w.Put(t.Context(), wanting("a", "n*", "1"), false))
	require.False(t, w.Ready())

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s.fromDisk, s.onRead = 0, func() {
		if s.fromDisk == 4 {
			cancel()
			assert.ErrorContains(t, w.Await(ctx), "still comparing", "a second caller does not wait for the first")
		}
	}
	require.ErrorContains(t, w.Await(ctx), "still comparing")
	assert.Equal(t, 4, s.fromDisk)
	require.NoError(t, w.Await(t.Context()))
	assert.Equal(t, 10, s.fromDisk)
	assert.Len(t, w.lists, 1, "nodes share their findings")
	assert.True(t, w.Ready())

	require.NoError(t, w.Put(t.Context(), wanting("a", "n*", "2"), true))
	assert.False(t, w.Ready())
}

// BenchmarkCount measures one node of 20 models, with 100 components and 500 BIOS settings that its baseline all names, the first time and later.
func BenchmarkCount(b *testing.B) {
	const nodes, models = 1000, 20
	s, wanted := newStore(b), wanting("a", "n*", "1")
	_, err := s.Commit(b.Context(), state.SwitchFormats()) // as a cluster does once it has such records
	require.NoError(b, err)
	var settings []node.BIOSSetting
	var parts []node.Component
	wanted.BIOS = map[string]string{}
	for i := range 500 {
		settings = append(settings, node.BIOSSetting{Name: fmt.Sprint("Setting", i), Value: "Enabled", Type: "Enumeration", Allowed: []string{"Enabled", "Disabled"}})
		wanted.BIOS[settings[i].Name] = "Enabled"
	}
	for i := range 100 {
		name := fmt.Sprintf("hgx_fw_device_%02d", i)
		parts = append(parts, node.Component{Name: name, Version: "1", Label: name, URI: "/redfish/v1/UpdateService/FirmwareInventory/" + name})
		wanted.Firmware = append(wanted.Firmware, baseline.Component{Component: name, Version: "1"})
	}
	for i := range nodes {
		own, ownParts := slices.Clone(settings), slices.Clone(parts)
		own[0].Allowed, own[i%len(own)].Value, ownParts[i%97].Version = []string{fmt.Sprint(i % models)}, "Disabled", "2"
		putWith(b, s, i, "1", &node.FirmwareInventory{Components: ownParts}, own)
	}
	w := New(s)
	require.NoError(b, w.Put(b.Context(), wanted, false))
	require.NoError(b, w.Await(b.Context()))
	for name, watcher := range map[string]func() *Watcher{"first": func() *Watcher { return New(s) }, "later": func() *Watcher { return w }} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				_, err := watcher().Count(b.Context())
				require.NoError(b, err)
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*nodes), "µs/node")
		})
	}
}

func TestAChangeCompilesOnlyItsOwnBaseline(t *testing.T) {
	s, ctx := newStore(t), t.Context()
	w, other := New(s), New(s)
	require.NoError(t, w.Put(ctx, wanting("a", "a[1-9]", "1"), false))
	kept := other.Set().Find("a")
	require.NoError(t, w.Put(ctx, wanting("b", "b[1-9]", "1"), false))
	assert.Equal(t, 9, other.Set().Find("b").Expanded())
	require.NoError(t, w.Put(ctx, wanting("b", "b[1-5]", "1"), true))
	assert.Equal(t, 5, other.Set().Find("b").Expanded())
	require.NoError(t, w.Delete(ctx, "b"))
	assert.Equal(t, []string{"a"}, other.Set().Names())
	assert.Same(t, kept, other.Set().Find("a"))
}

func TestTheNamesOfAllBaselinesAreBounded(t *testing.T) {
	entryOf := func(name, selector string) entry {
		return entry{Compiled: baseline.Compile(wanting(name, selector, "1"))}
	}
	c, large := &catalog{entries: map[string]entry{}}, entryOf("large", "r[1-200]n[1-100]")
	for i := range maxNames/large.Expanded() - 1 {
		c.entries[fmt.Sprint(i)] = large
	}
	require.NoError(t, c.checkRoom(large))
	c.entries["large"] = large
	require.ErrorContains(t, c.checkRoom(entryOf("more", "n1")), "use wildcards")

	c.entries["of an earlier release"] = large
	require.NoError(t, c.checkRoom(entryOf("large", "r[1-100]n[1-100]")), "it adds no names")
}
