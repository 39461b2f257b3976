// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

// ledgerModel applies random entries to two replicas, and knows what their records must hold.
type ledgerModel struct {
	t        *testing.T
	rand     *rand.Rand
	now      time.Time
	codec    *state.Codec
	replicas [2]*state.Replica // the first proposes; the second writes behind, restarts and gets snapshots
	second   storage.Storage   // under the second one's queue
	texts    []string
	want     map[persistence.Key]string // the large part of each record
	stashed  []stashed
	delayed  []func() // apply entries that were prepared for an earlier state
	seen     map[string]int
}

type stashed struct {
	ref  node.Large
	text string
}

var errDropped = errors.New("the entry was lost")

// propose applies an entry. It loses some of those that go ahead.
func (m *ledgerModel) propose(e *state.Entry) error {
	for _, ahead := range e.Ahead {
		if m.rand.IntN(10) > 0 {
			_ = m.propose(ahead)
		}
	}
	require.NoError(m.t, e.Stamp(m.now))
	data, err := e.Pack()
	require.NoError(m.t, err)
	batch := []state.LogEntry{{Rev: m.replicas[0].Applied() + 1, Data: data}}
	err = m.replicas[0].Apply(batch)[0].Err
	require.Equal(m.t, fmt.Sprint(err), fmt.Sprint(m.replicas[1].Apply(batch)[0].Err))
	if conflict, ok := errors.AsType[*persistence.Conflict](err); ok {
		m.seen["conflict of a "+conflict.Cur.Kind.Info().Name]++
	} else {
		require.NoError(m.t, err)
	}
	return err
}

// soon runs do at once, or in a later step.
func (m *ledgerModel) soon(do func()) {
	if m.rand.IntN(3) == 0 {
		m.delayed = append(m.delayed, do)
	} else {
		do()
	}
}

func (m *ledgerModel) text() string { return m.texts[m.rand.IntN(len(m.texts))] }

// change writes or deletes a node with its inventory and BIOS settings.
func (m *ledgerModel) change() {
	i, r := m.rand.IntN(3), m.replicas[0]
	nk, hk, bk := keyOf(persistence.KindNode, i), keyOf(persistence.KindInventory, i), keyOf(persistence.KindBIOS, i)
	cur, _ := r.Get(nk)
	tx, put := persistence.Tx{If: []persistence.Cond{{Key: nk, Rev: cur.Rev}}}, map[persistence.Key]string{nk: m.text()}
	switch choice := m.rand.IntN(5); {
	case choice == 0:
		tx.Del, tx.DelPrefix, put = []persistence.Key{nk}, []persistence.Key{hk, bk}, nil
	case choice == 1 && len(m.stashed) > 0: // it may be released or incomplete
		s := m.stashed[m.rand.IntN(len(m.stashed))]
		tx.Put, put[nk] = []persistence.Put{nodeWith(i, s.ref)}, s.text
	case choice == 2:
		put[hk], put[bk] = m.text(), m.texts[m.rand.IntN(2)]
		tx.Put = []persistence.Put{
			nodeWith(i, put[nk]),
			{Key: hk, Value: &inventory.Hardware{UUID: hk.ID, Inventory: map[string]any{"dmi": put[hk]}}},
			{Key: bk, Value: &inventory.BIOS{UUID: bk.ID, Settings: []node.BIOSSetting{{Name: "a", Value: put[bk]}}}},
		}
	default:
		tx.Put = []persistence.Put{nodeWith(i, put[nk])}
	}
	prepare := r.Prepare
	if m.rand.IntN(4) == 0 && len(put[nk])+len(put[hk]) < 100<<10 {
		prepare = r.Codec.Prepare // as before the switch of formats
	}
	e, err := prepare(tx)
	require.NoError(m.t, err)
	m.soon(func() {
		if m.propose(e) == nil {
			maps.DeleteFunc(m.want, func(k persistence.Key, _ string) bool { return put == nil && k.ID == nk.ID })
			maps.Copy(m.want, put)
		}
	})
}

func (m *ledgerModel) stash() {
	text := m.text()
	if m.rand.IntN(2) == 0 {
		text = fmt.Sprint("nobody else has ", m.rand.Int())
	}
	ref, release, err := m.replicas[0].StashWith(m.t.Context(), text, func(_ context.Context, e *state.Entry) (node.Rev, error) {
		if m.rand.IntN(6) == 0 {
			return 0, errDropped
		}
		return 0, m.propose(e)
	})
	require.True(m.t, err == nil || errors.Is(err, errDropped), err)
	if release == nil {
		return
	}
	m.stashed = append(m.stashed[max(len(m.stashed)-7, 0):], stashed{ref, text})
	if m.rand.IntN(3) > 0 {
		m.delayed = append(m.delayed, func() { _ = m.propose(release) })
	}
}

func (m *ledgerModel) expire(after time.Duration) (found bool) {
	m.now = m.now.Add(after)
	e, err := m.replicas[0].ExpiredHolds(m.now)
	require.NoError(m.t, err)
	if e != nil {
		m.seen["expiry"]++
		_ = m.propose(e)
	}
	return e != nil
}

// reseal encodes all records anew, with the other key.
func (m *ledgerModel) reseal() {
	keys := m.codec.Ring.Keys()
	m.codec.Ring.Use(keys[1], keys[0])
	e, _, err := m.replicas[0].ResealEntry(slices.SortedFunc(maps.Keys(m.want), func(a, b persistence.Key) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) }))
	require.NoError(m.t, err)
	m.soon(func() { _ = m.propose(e) })
}

// restart starts the second replica again, from its storage or from a snapshot of the first.
func (m *ledgerModel) restart(snapshot bool) {
	if m.replicas[1] != nil {
		require.NoError(m.t, m.replicas[1].Shut())
	}
	if snapshot {
		m.second = storage.NewTree()
		_, err := state.ReadBackup(bytes.NewReader(m.backup(0)), m.second.Begin().Set)
		require.NoError(m.t, err)
	}
	r := m.replica(storage.NewTree())
	loaded, err := r.Load(m.second)
	require.NoError(m.t, err)
	require.NoError(m.t, r.Adopt(storage.WriteBehind(m.second, m.fail), loaded)())
	m.replicas[1] = r
}

func (m *ledgerModel) fail(err error) { m.t.Errorf("storage: %v", err) }

func (m *ledgerModel) replica(store storage.Storage) *state.Replica {
	return state.NewReplica(m.codec, state.Bounds{}, store, m.fail)
}

func (m *ledgerModel) backup(replica int) []byte {
	var b bytes.Buffer
	_, err := m.replicas[replica].Backup(&b)
	require.NoError(m.t, err)
	return b.Bytes()
}

func (m *ledgerModel) check() *Report {
	backup := m.backup(0)
	require.True(m.t, bytes.Equal(backup, m.backup(1)), "the replicas differ")
	report, err := CheckBackup(bytes.NewReader(backup), nil, nil)
	require.NoError(m.t, err)
	require.Empty(m.t, report.Problems)
	for k := range m.want {
		if k.Kind == persistence.KindNode {
			a, _ := m.replicas[0].Node(k.ID)
			b, _ := m.replicas[1].Node(k.ID)
			require.True(m.t, reflect.DeepEqual(a, b), "the nodes in memory differ")
		}
	}
	return report
}

// read compares the records with what was written.
func (m *ledgerModel) read() {
	for k, want := range m.want {
		record, ok := m.replicas[1].Get(k)
		require.True(m.t, ok)
		var got any
		switch v := record.Value.(type) {
		case *node.Node:
			got = v.InstanceInfo["configdrive"]
		case *inventory.Hardware:
			got = v.Inventory["dmi"]
		case *inventory.BIOS:
			got = v.Settings[0].Value
		}
		if ref, ok := got.(node.Large); ok {
			var err error
			got, err = m.replicas[1].Large(ref)
			require.NoError(m.t, err)
		}
		if got != want {
			m.t.Fatalf("%v has another value than was written", k)
		}
	}
}

func (m *ledgerModel) step() {
	switch choice := m.rand.IntN(16); {
	case choice < 7:
		m.change()
	case choice < 9:
		m.stash()
	case choice < 12 && len(m.delayed) > 0:
		i := m.rand.IntN(len(m.delayed))
		do := m.delayed[i]
		m.delayed = slices.Delete(m.delayed, i, i+1)
		do()
	case choice < 13:
		m.expire(8 * time.Minute)
	case choice < 15:
		m.reseal()
	default:
		m.restart(m.rand.IntN(2) == 0)
		m.read()
	}
}

func TestLargeValuesFollowTheirModel(t *testing.T) { // L4, L7
	slow.Costly(t)
	ring, err := seal.NewRing(storetest.GoldenKey, storetest.OtherKey)
	require.NoError(t, err)
	m := &ledgerModel{
		t: t, rand: rand.New(rand.NewPCG(1, 1)), now: storetest.GoldenTime, codec: state.NewCodec(ring),
		want: map[persistence.Key]string{}, seen: map[string]int{}, texts: []string{"short"},
	}
	for i := range byte(6) {
		m.texts = append(m.texts, storetest.Noise(i, 2<<10))
	}
	m.texts = append(m.texts, storetest.Noise(9, 700<<10)) // it does not fit into an entry
	m.replicas[0] = m.replica(storage.NewTree())
	m.restart(true)
	defer func() { _ = m.replicas[1].Shut() }()
	switched, err := m.codec.Prepare(state.SwitchFormats())
	require.NoError(t, err)
	require.NoError(t, m.propose(switched))
	for range 300 {
		m.step()
		m.check()
	}
	m.read()
	t.Log(m.seen)
	for _, what := range []string{"expiry", "conflict of a node", "conflict of a setting"} {
		require.Positive(t, m.seen[what], "the run has no %s", what)
	}

	e, err := m.codec.Prepare(persistence.Tx{If: []persistence.Cond{{Key: keyOf(persistence.KindPort, 0)}}, Del: slices.Collect(maps.Keys(m.want))})
	require.NoError(t, err)
	require.NoError(t, m.propose(e))
	for m.expire(time.Hour) {
		m.check()
	}
	require.Zero(t, m.check().Large, "values stay without users")
}
