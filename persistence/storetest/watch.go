// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
)

// collect reads a watcher up to and including revision last.
func (s *suite) collect(w persistence.Watcher, last node.Rev) []persistence.Change {
	s.t.Helper()
	var all []persistence.Change
	for len(all) == 0 || all[len(all)-1].Rev < last {
		list, err := w.Next()
		require.NoError(s.t, err, "Next after %d changes", len(all))
		if len(list) == 0 {
			s.t.Fatal("Next gave nothing and no error")
		}
		all = append(all, list...)
	}
	return all
}

func testWatch(t *testing.T, s *suite) {
	const writers, rounds = 8, 30
	from := s.s.Applied()
	early := s.s.Watch(s.ctx, from)
	defer early.Close()
	var wg sync.WaitGroup
	var mu sync.Mutex
	want := map[node.Rev]string{}
	for w := range writers {
		wg.Go(func() {
			id := fmt.Sprintf("w%d", w)
			rev := node.Rev(0)
			for i := range rounds {
				value := fmt.Sprintf("%d.%d", w, i)
				next, err := s.s.Commit(s.ctx, persistence.Tx{If: cond(settingKey(id), rev), Put: []persistence.Put{putSetting(id, value)}})
				if err != nil {
					t.Errorf("Commit: %v", err)
					return
				}
				rev = next
				mu.Lock()
				want[rev] = id + "=" + value
				mu.Unlock()
			}
		})
	}
	live := make(chan []persistence.Change, 1)
	go func() { live <- readN(early, writers*rounds) }()
	wg.Wait()
	late := s.s.Watch(s.ctx, from)
	defer late.Close()
	for name, got := range map[string][]persistence.Change{"live": <-live, "late": readN(late, writers*rounds)} {
		require.Len(t, got, writers*rounds, name)
		prev := from
		for _, c := range got {
			require.Greater(t, c.Rev, prev, name)
			prev = c.Rev
			require.Equal(t, want[c.Rev], c.Key.ID+"="+string(c.Value.([]byte)), "%s: revision %d", name, c.Rev)
		}
	}
}

func readN(w persistence.Watcher, n int) (all []persistence.Change) {
	for len(all) < n {
		list, err := w.Next()
		if err != nil {
			return all
		}
		all = append(all, list...)
	}
	return all
}

func testWatchDelete(t *testing.T, s *suite) {
	a := s.create(putNode(1, "a"))
	w := s.s.Watch(s.ctx, a)
	defer w.Close()
	last := s.must(persistence.Tx{If: cond(nodeKey(1), a), Del: []persistence.Key{nodeKey(1)}, Put: []persistence.Put{putNode(2, "b")}})
	got := s.collect(w, last)
	if len(got) != 2 || got[0].Key != nodeKey(1) || got[0].Value != nil || got[1].Key != nodeKey(2) || got[1].Value.(*node.Node).Name != "b" {
		t.Fatalf("changes %+v", got)
	}
	if got[0].Rev != last || got[1].Rev != last {
		t.Fatalf("changes of one entry have revisions %d and %d, wanted %d", got[0].Rev, got[1].Rev, last)
	}
}

func testWatchCompacted(t *testing.T, s *suite) {
	rev := s.create(putSetting("x", ""))
	from := rev
	value := strings.Repeat("v", 256<<10)
	for range 24 { // more than any store keeps for so little data
		rev = s.must(persistence.Tx{If: cond(settingKey("x"), rev), Put: []persistence.Put{putSetting("x", value)}})
	}
	w := s.s.Watch(s.ctx, from)
	defer w.Close()
	if list, err := w.Next(); !errors.Is(err, persistence.ErrCompacted) {
		t.Fatalf("Next: %d changes, %v; wanted ErrCompacted", len(list), err)
	}
	w = s.s.Watch(s.ctx, rev) // read everything, watch again
	defer w.Close()
	last := s.must(persistence.Tx{If: cond(settingKey("x"), rev), Put: []persistence.Put{putSetting("x", "end")}})
	require.Len(t, s.collect(w, last), 1, "changes after watching anew")
}

func testWatchEnds(t *testing.T, s *suite) {
	ctx, cancel := context.WithCancel(s.ctx)
	ends := make(chan error, 3)
	next := func(w persistence.Watcher) { _, err := w.Next(); ends <- err }
	closed := s.s.Watch(s.ctx, s.s.Applied())
	go next(s.s.Watch(ctx, s.s.Applied()))
	go next(closed)
	cancel()
	closed.Close()
	for range 2 {
		select {
		case err := <-ends:
			require.ErrorIs(t, err, context.Canceled, "Next")
		case <-s.ctx.Done():
			t.Fatal("Next never returned")
		}
	}
}

func testChangeLog(t *testing.T, s *suite) {
	s.create(putNode(1, "untouched"))
	b, from := s.create(putNode(2, "b")), s.create(putNode(3, "c"))
	b = s.must(persistence.Tx{If: cond(nodeKey(2), b), Put: []persistence.Put{putNode(2, "b2")}})
	s.must(persistence.Tx{If: cond(nodeKey(3), from), Del: []persistence.Key{nodeKey(3)}, Put: []persistence.Put{putNode(4, "d")}})
	last := s.must(persistence.Tx{If: cond(nodeKey(2), b), Put: []persistence.Put{putNode(2, "b3")}})
	text := func(list []persistence.Delta, ok bool) string {
		if !ok {
			return "gone"
		}
		var words []string
		for _, d := range list {
			var names [2]string
			for i, v := range []any{d.Old, d.Value} {
				if n, ok := v.(*node.Node); ok {
					names[i] = n.Name
				}
			}
			words = append(words, names[0]+">"+names[1])
		}
		return strings.Join(words, " ")
	}
	want := func(got, want string) {
		t.Helper()
		assert.Equal(t, want, got)
	}
	want(text(s.s.Deltas(from, last, 9)), "b>b2 c> >d b2>b3")
	want(text(s.s.Deltas(from, last, 2)), "b>b2 c> >d")
	want(text(s.s.Deltas(from, b, 9)), "b>b2")
	rev := s.create(putSetting("x", ""))
	for range 5 {
		rev = s.must(persistence.Tx{If: cond(settingKey("x"), rev), Put: []persistence.Put{putSetting("x", strings.Repeat("v", 256<<10))}})
	}
	nodes := []persistence.Kind{persistence.KindNode}
	want(text(s.s.Deltas(from, rev, 9)), "gone")
	want(text(s.s.ChangedSince(nodes, from, rev, 9)), "> >d >b3")
	want(text(s.s.ChangedSince(nodes, from, rev, 1)), "> >d")
}
