// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func (s *suite) nodes(after *node.Node) (names []string) {
	s.s.Nodes(after, func(n *node.Node) bool {
		names = append(names, n.Name)
		return true
	})
	return names
}

func testOrder(t *testing.T, s *suite) {
	revs := map[int]node.Rev{}
	for _, i := range []int{5, 3, 9} {
		revs[i] = s.create(putNode(i, fmt.Sprintf("n%d", i)))
	}
	s.must(persistence.Tx{If: cond(nodeKey(8), 0), Put: []persistence.Put{putNode(8, "n8"), putNode(1, "n1")}}) // one entry: by ID
	s.must(persistence.Tx{If: cond(nodeKey(5), revs[5]), Put: []persistence.Put{putNode(5, "n5b")}})            // keeps its place
	want := []string{"n5b", "n3", "n9", "n1", "n8"}
	require.Equal(t, want, s.nodes(nil), "nodes")
	marker, _ := s.s.Node(uuid(3))
	require.Equal(t, want[2:], s.nodes(marker), "nodes after n3")
	s.must(persistence.Tx{If: cond(nodeKey(3), revs[3]), Del: []persistence.Key{nodeKey(3)}})
	require.Equal(t, want[2:], s.nodes(marker), "nodes after the deleted n3")
	calls := 0
	s.s.Nodes(nil, func(*node.Node) bool { calls++; return calls < 2 })
	require.Equal(t, 2, calls, "Nodes must stop when the second call returns false")
	var ids []string
	s.s.Scan(persistence.KindNode, "", func(r persistence.Record) bool { ids = append(ids, r.ID); return true })
	if !slices.IsSorted(ids) || len(ids) != 4 || s.s.Len(persistence.KindNode) != 4 {
		t.Fatalf("Scan gives %v of %d, wanted 4 in ID order", ids, s.s.Len(persistence.KindNode))
	}
	for _, id := range []string{"b/2", "a", "b/1", "b", "c"} {
		s.create(putSetting(id, id))
	}
	ids = nil
	s.s.Scan(persistence.KindSetting, "b", func(r persistence.Record) bool {
		ids = append(ids, r.ID+"="+string(r.Value.([]byte)))
		return len(ids) < 2
	})
	require.Equal(t, []string{"b=b", "b/1=b/1"}, ids, "Scan of b, two at most")
}

func testListSnapshot(t *testing.T, s *suite) {
	rev := s.create(putNode(1, "a"))
	s.create(putNode(2, "b"))
	var names []string
	s.s.Nodes(nil, func(n *node.Node) bool {
		if len(names) == 0 { // writes and reads from within a walk
			s.must(persistence.Tx{If: cond(nodeKey(1), rev), Put: []persistence.Put{putNode(1, "a2"), putNode(3, "c")}})
			if n2, _ := s.s.Node(uuid(2)); n2 == nil {
				t.Error("no read within a walk")
			}
		}
		names = append(names, n.Name)
		return true
	})
	require.Equal(t, []string{"a", "b"}, names, "the walk")
	require.Equal(t, []string{"a2", "b", "c"}, s.nodes(nil), "the next walk")
}

func testPortsOf(t *testing.T, s *suite) {
	revs := map[int]node.Rev{}
	for _, i := range []int{7, 4, 6} {
		revs[i] = s.create(putPort(i, 1))
	}
	s.create(putPort(5, 2))
	list := func(n int) (ids []string) {
		for _, p := range persistence.Of[inventory.Port](s.s, uuid(n)) {
			ids = append(ids, p.UUID)
		}
		return ids
	}
	require.Equal(t, []string{uuid(7), uuid(4), uuid(6)}, list(1), "ports of 1")
	moved := putPort(4, 2)
	s.must(persistence.Tx{If: cond(moved.Key, revs[4]), Put: []persistence.Put{moved}})
	s.must(persistence.Tx{If: cond(putPort(6, 1).Key, revs[6]), Del: []persistence.Key{putPort(6, 1).Key}})
	require.Equal(t, []string{uuid(7)}, list(1), "ports of 1")
	require.Equal(t, []string{uuid(4), uuid(5)}, list(2), "ports of 2")
	var all []string
	marker := &inventory.Port{}
	persistence.Each(s.s, 0, "", func(p *inventory.Port) bool { all = append(all, p.UUID); marker = p; return len(all) < 2 })
	persistence.Each(s.s, marker.Created, marker.UUID, func(p *inventory.Port) bool { all = append(all, p.UUID); return true })
	require.Equal(t, []string{uuid(7), uuid(4), uuid(5)}, all, "ports")
}

func testHistory(t *testing.T, s *suite) {
	key := func(n, i int) persistence.Key {
		return persistence.Key{Kind: persistence.KindHistory, ID: fmt.Sprintf("%s/%04d", uuid(n), i)}
	}
	put := func(n, i int) persistence.Put {
		return persistence.Put{Key: key(n, i), Value: &node.Entry{Node: uuid(n), Event: fmt.Sprintf("e%d", i)}}
	}
	rev := s.create(putNode(1, "a"))
	for i := range 5 {
		s.must(persistence.Tx{If: cond(key(1, i), 0), Put: []persistence.Put{put(1, i)}})
	}
	other := s.must(persistence.Tx{If: cond(key(2, 0), 0), Put: []persistence.Put{put(2, 0)}})
	s.conflict(persistence.Tx{If: cond(key(2, 0), 0), Put: []persistence.Put{put(2, 0)}}, other)
	scan := func(n int) (events []string) {
		s.s.Scan(persistence.KindHistory, uuid(n)+"/", func(r persistence.Record) bool {
			events = append(events, r.Value.(*node.Entry).Event)
			return true
		})
		return events
	}
	require.Equal(t, "e0 e1 e2 e3 e4", strings.Join(scan(1), " "), "history of 1")
	require.Equal(t, 6, s.s.Len(persistence.KindHistory))
	if r, ok := s.s.Get(key(2, 0)); !ok || r.Rev != other || r.Value.(*node.Entry).Event != "e0" {
		t.Fatalf("Get of a history entry: %+v %v", r, ok)
	}
	s.must(persistence.Tx{
		If: cond(nodeKey(1), rev), Del: []persistence.Key{nodeKey(1)},
		DelPrefix: []persistence.Key{{Kind: persistence.KindHistory, ID: uuid(1) + "/"}},
	})
	require.Empty(t, scan(1), "history of the deleted node")
	if got := scan(2); len(got) != 1 || s.s.Len(persistence.KindHistory) != 1 {
		t.Fatalf("history of the other node: %v, %d in all", got, s.s.Len(persistence.KindHistory))
	}
	if _, ok := s.s.Get(key(1, 0)); ok {
		t.Fatal("a deleted history entry is still there")
	}
}

func testReadIndex(t *testing.T, s *suite) { // R1
	const writers, readers, rounds = 4, 8, 25
	var mu sync.Mutex
	acked := make(map[string]node.Rev)
	var writing, reading sync.WaitGroup
	done := make(chan struct{})
	for w := range writers {
		writing.Go(func() {
			rev := node.Rev(0)
			for range rounds {
				id := fmt.Sprintf("w%d", w)
				next, err := s.s.Commit(s.ctx, persistence.Tx{If: cond(settingKey(id), rev), Put: []persistence.Put{putSetting(id, "")}})
				if err != nil {
					t.Errorf("Commit: %v", err)
					return
				}
				rev = next
				mu.Lock()
				acked[id] = rev
				mu.Unlock()
			}
		})
	}
	for range readers {
		reading.Go(func() {
			for {
				mu.Lock()
				want := make(map[string]node.Rev, len(acked))
				maps.Copy(want, acked)
				mu.Unlock()
				idx, err := s.s.ReadIndex(s.ctx)
				if err != nil {
					t.Errorf("ReadIndex: %v", err)
					return
				}
				for id, rev := range want {
					if r, _ := s.s.Get(settingKey(id)); r.Rev < rev || idx < rev {
						t.Errorf("acknowledged at %d, but the read at %d shows %d", rev, idx, r.Rev)
						return
					}
				}
				select {
				case <-done:
					return
				default:
				}
			}
		})
	}
	writing.Wait()
	close(done)
	reading.Wait()
}

func testWaitApplied(t *testing.T, s *suite) { // R2
	rev := s.create(putNode(1, ""))
	if err := s.s.WaitApplied(s.ctx, rev); err != nil || s.s.Applied() < rev {
		t.Fatalf("WaitApplied of an applied revision: %v, applied %d of %d", err, s.s.Applied(), rev)
	}
	ctx, cancel := context.WithCancel(s.ctx)
	ch := make(chan error, 1)
	go func() { ch <- s.s.WaitApplied(ctx, rev+1000) }()
	s.create(putNode(2, ""))
	cancel()
	require.ErrorIs(t, <-ch, context.Canceled, "WaitApplied of a future revision")
	go func() { ch <- s.s.WaitApplied(s.ctx, rev+3) }()
	for i := range 4 {
		s.create(putNode(10+i, ""))
	}
	if err := <-ch; err != nil || s.s.Applied() < rev+3 {
		t.Fatalf("WaitApplied: %v, applied %d", err, s.s.Applied())
	}
	leader, voter, isLeader := s.s.Role()
	if leader == "" || voter == s.follower || isLeader == s.follower || time.Since(s.s.LeaderContact()) > patience {
		t.Fatalf("role %q %v %v, contact %v", leader, voter, isLeader, s.s.LeaderContact())
	}
}

func testBackup(t *testing.T, s *suite) {
	n := putNode(1, "a")
	n.Value.(*node.Node).DriverInfo = map[string]any{"ipmi_password": "hunter2-hunter2"}
	rev := s.create(n, event(1))
	var one, two bytes.Buffer
	got, err := s.s.Backup(&one)
	if err != nil || got < rev {
		t.Fatalf("Backup: revision %d, %v; wanted at least %d", got, err, rev)
	}
	if !bytes.HasPrefix(one.Bytes(), []byte("ferrite-backup\n\x02")) {
		t.Fatalf("the backup begins with %q", one.Bytes()[:20])
	}
	if bytes.Contains(one.Bytes(), []byte("hunter2")) { // L3
		t.Fatal("the backup holds a password in clear")
	}
	if _, err := s.s.Backup(&two); err != nil || !bytes.Equal(one.Bytes(), two.Bytes()) {
		t.Fatalf("two backups of one state differ, %v", err)
	}
}

func testClose(t *testing.T, s *suite) {
	s.create(putNode(1, "a"))
	w := s.s.Watch(s.ctx, s.s.Applied())
	ends := make(chan error, 2)
	go func() { _, err := w.Next(); ends <- err }()
	go func() { _, err := s.s.Outbox(s.ctx, 0, 0, 1); ends <- err }()
	require.NoError(t, s.s.Close(), "Close")
	for range 2 {
		select {
		case err := <-ends:
			require.ErrorIs(t, err, persistence.ErrClosed, "the end of a waiter")
		case <-s.ctx.Done():
			t.Fatal("a waiter never ended")
		}
	}
	if _, err := s.s.Commit(s.ctx, persistence.Tx{If: cond(nodeKey(2), 0), Put: []persistence.Put{putNode(2, "")}}); !errors.Is(err, persistence.ErrClosed) {
		t.Fatalf("Commit after Close: %v", err)
	}
	if _, err := s.s.ReadIndex(s.ctx); !errors.Is(err, persistence.ErrClosed) {
		t.Fatalf("ReadIndex after Close: %v", err)
	}
	require.NoError(t, s.s.Close(), "Close twice")
}
