// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/logfile"
	"ferrite/persistence/state"
)

// R1: a caller never joins a round that began before it arrived, and waiting callers share the next one.
func TestRounds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var started atomic.Int64
		gate := make(chan struct{})
		r := &rounds{run: func() (node.Rev, error) {
			n := started.Add(1)
			<-gate
			return node.Rev(n), nil
		}}
		got := make(chan node.Rev, 10)
		join := func() {
			rev, err := r.join(t.Context())
			if err != nil {
				t.Error(err)
			}
			got <- rev
		}
		go join()
		synctest.Wait() // round 1 runs
		for range 5 {
			go join()
		}
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			_, err := r.join(ctx)
			if !errors.Is(err, context.Canceled) {
				t.Errorf("a caller that left got %v", err)
			}
			got <- 99
		}()
		synctest.Wait()
		cancel()
		if rev := <-got; rev != 99 {
			t.Fatalf("round %d ended before its gate", rev)
		}
		gate <- struct{}{}
		if rev := <-got; rev != 1 {
			t.Fatalf("the first caller got round %d", rev)
		}
		synctest.Wait()
		if n := started.Load(); n != 2 {
			t.Fatalf("%d rounds began, wanted 2", n)
		}
		gate <- struct{}{}
		for range 5 {
			if rev := <-got; rev != 2 {
				t.Fatalf("a later caller got round %d, wanted 2", rev)
			}
		}
	})
}

// heldLog is a log whose appends wait while held.
type heldLog struct {
	logfile.Store
	gate    *sync.RWMutex
	waiting *atomic.Bool
}

func (l heldLog) StoreLogs(logs []*raft.Log) error {
	l.waiting.Store(true)
	l.gate.RLock()
	defer l.gate.RUnlock()
	l.waiting.Store(false)
	return l.Store.StoreLogs(logs)
}

// A commit that is canceled while it waits its turn is not written; one that the log has taken is settled (L2).
func TestCommitGivenUp(t *testing.T) {
	var gate sync.RWMutex
	var waits atomic.Bool
	cfg := raftConfigIn(t.TempDir())
	cfg.wrap = func(l logfile.Store) logfile.Store { return heldLog{l, &gate, &waits} }
	cfg.second = time.Hour
	s := openRaft(t, cfg)
	put := func(id string) persistence.Tx {
		k := persistence.Key{Kind: persistence.KindSetting, ID: id}
		return persistence.Tx{If: []persistence.Cond{{Key: k}}, Put: []persistence.Put{{Key: k, Value: []byte(id)}}}
	}
	type answer struct {
		rev node.Rev
		err error
	}
	commit := func(ctx context.Context, id string) chan answer {
		ch := make(chan answer, 1)
		go func() {
			rev, err := s.Commit(ctx, put(id))
			ch <- answer{rev, err}
		}()
		return ch
	}
	gate.Lock()
	ctx, cancel := context.WithCancel(t.Context())
	taken := commit(ctx, "taken")
	testwait.Until(t, "a write that waits", waits.Load)
	cancel()
	gate.Unlock()
	a := <-taken
	if a.err != nil || a.rev == 0 {
		t.Fatalf("a commit that the log had taken: %d, %v", a.rev, a.err)
	}
	if r, _ := s.Get(persistence.Key{Kind: persistence.KindSetting, ID: "taken"}); r.Rev != a.rev {
		t.Fatalf("it is at %d, the answer said %d", r.Rev, a.rev)
	}

	gate.Lock()
	var queue []chan answer
	ctx, cancel = context.WithCancel(t.Context())
	queue = append(queue, commit(t.Context(), "first"))
	testwait.Until(t, "a write that waits", waits.Load)
	for i := range groups { // fills the groups that may be under way
		s.Submit(put("filler"+string(rune('a'+i))), func(node.Rev, error) {})
		testwait.Until(t, "a slot for the write", func() bool { return len(s.committer.slots) >= min(i+2, groups) })
	}
	late := commit(ctx, "late")
	testwait.Until(t, "a queued write", func() bool {
		s.committer.mu.Lock()
		defer s.committer.mu.Unlock()
		return s.committer.pending.Len() != 0
	})
	cancel()
	a = <-late
	if !errors.Is(a.err, persistence.ErrNoQuorum) || !errors.Is(a.err, context.Canceled) {
		t.Fatalf("a commit that waited its turn: %d, %v", a.rev, a.err)
	}
	gate.Unlock()
	if a := <-queue[0]; a.err != nil {
		t.Fatal(a.err)
	}
	putText(t, s, "after", "")
	if _, ok := s.Get(persistence.Key{Kind: persistence.KindSetting, ID: "late"}); ok {
		t.Fatal("a withdrawn commit was written")
	}
}

// L2: after a lost response, the transaction ids in the records reveal the outcome.
func TestLookFor(t *testing.T) {
	s := openRaft(t, raftConfigIn(t.TempDir()))
	k := persistence.Key{Kind: persistence.KindSetting, ID: "x"}
	tx := func(rev node.Rev, text string) *state.Entry {
		e, err := s.Codec.Prepare(persistence.Tx{If: []persistence.Cond{{Key: k, Rev: rev}}, Put: []persistence.Put{{Key: k, Value: []byte(text)}}})
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	create, lost := tx(0, "created"), tx(0, "never sent")
	rev, err := s.propose(t.Context(), create)
	if err != nil {
		t.Fatal(err)
	}
	_ = lost.Stamp(time.Now())
	if got, err := s.lookFor(create); err != nil || got != rev {
		t.Errorf("the transaction that wrote it last: %d, %v", got, err)
	}
	second := tx(rev, "second")
	unsent := tx(rev, "unsent")
	_ = unsent.Stamp(time.Now())
	if _, err := s.lookFor(unsent); !errors.Is(err, persistence.ErrNoQuorum) {
		t.Errorf("a transaction whose condition still holds: %v, wanted ErrNoQuorum", err)
	}
	rev2, err := s.propose(t.Context(), second)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := s.lookFor(create); err != nil || got != rev {
		t.Errorf("the transaction that created it: %d, %v; wanted %d", got, err, rev)
	}
	if got, err := s.lookFor(second); err != nil || got != rev2 {
		t.Errorf("the transaction that wrote it last: %d, %v", got, err)
	}
	if _, err := s.lookFor(lost); !errors.Is(err, persistence.ErrUnknown) {
		t.Errorf("another's transaction: %v, wanted ErrUnknown", err)
	}
}

// A history longer than one storage transaction holds is deleted with its node.
func TestLongPrefix(t *testing.T) {
	slow.Costly(t)
	dir := t.TempDir()
	s := openRaft(t, raftConfigIn(dir))
	id := func(n, i int) persistence.Key {
		return persistence.Key{Kind: persistence.KindHistory, ID: string(rune('a'+n)) + "/" + time.Unix(int64(i), 0).UTC().Format(time.RFC3339)}
	}
	const total = 4700 // more than one transaction of the storage deletes
	for from := 0; from < total; from += 400 {
		tx := persistence.Tx{If: []persistence.Cond{{Key: id(0, from)}}}
		for i := from; i < min(from+400, total); i++ {
			tx.Put = append(tx.Put, persistence.Put{Key: id(0, i), Value: &node.Entry{Event: "e"}})
		}
		if _, err := s.Commit(t.Context(), tx); err != nil {
			t.Fatal(err)
		}
	}
	other := id(1, 0)
	if _, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: other}}, Put: []persistence.Put{{Key: other, Value: &node.Entry{}}}}); err != nil {
		t.Fatal(err)
	}
	if n := s.Len(persistence.KindHistory); n != total+1 {
		t.Fatalf("%d entries, wanted %d", n, total+1)
	}
	if _, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindNode, ID: "a"}}}, DelPrefix: []persistence.Key{{Kind: persistence.KindHistory, ID: "a/"}}}); err != nil {
		t.Fatal(err)
	}
	check := func(when string) {
		left := 0
		s.Scan(persistence.KindHistory, "", func(persistence.Record) bool { left++; return true })
		if s.Len(persistence.KindHistory) != 1 || left != 1 {
			t.Fatalf("%s: %d entries counted, %d left, wanted 1", when, s.Len(persistence.KindHistory), left)
		}
	}
	check("at once")
	shutRaft(t, s)
	s = openRaft(t, raftConfigIn(dir))
	check("after a restart")
}

// The largest transaction that is accepted fits the storage, alone and among others.
func TestLargestTx(t *testing.T) {
	const parts = 1024 // as many as a transaction may have
	s := openRaft(t, raftConfigIn(t.TempDir()))
	for round := range 3 {
		tx := persistence.Tx{If: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindSetting, ID: "none"}}}}
		for i := range parts - 1 {
			id := string(rune('a'+round)) + time.Unix(int64(i), 0).UTC().Format(time.RFC3339)
			tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindSetting, ID: id}, Value: make([]byte, 460)})
		}
		done := make(chan error, 10)
		for range 5 {
			s.Submit(persistence.Tx{Events: []persistence.Event{{Subject: "s", Body: make([]byte, 900)}}}, func(_ node.Rev, err error) { done <- err })
		}
		s.Submit(tx, func(_ node.Rev, err error) { done <- err })
		for range 6 {
			if err := <-done; err != nil {
				t.Fatal(err)
			}
		}
	}
	if n := s.Len(persistence.KindSetting); n != 3*(parts-1) {
		t.Fatalf("%d settings", n)
	}
}

// A record that could not be read back is refused before it is proposed: in the log it would stop every member for good.
func TestUnreadableIsNotProposed(t *testing.T) {
	slow.Costly(t)
	dir := t.TempDir()
	s := openRaft(t, raftConfigIn(dir))
	before := putText(t, s, "a", "1")
	deep := any("bottom")
	for range 20000 {
		deep = []any{deep}
	}
	for name, c := range map[string]struct {
		id    string
		extra map[string]any
		want  error
	}{
		"a number that no float64 holds": {"n", map[string]any{"n": json.Number("1e999")}, persistence.ErrUnreadable},
		"lists in lists":                 {"n", map[string]any{"n": deep}, nil},
		"an id that is too long":         {strings.Repeat("n", 4097), nil, nil},
	} {
		k := persistence.Key{Kind: persistence.KindNode, ID: c.id}
		_, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: k}}, Put: []persistence.Put{{Key: k, Value: &node.Node{UUID: c.id, Extra: c.extra}}}})
		if err == nil || c.want != nil && !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
		if errors.Is(err, persistence.ErrUnknown) || s.Applied() != before {
			t.Errorf("%s: it was proposed: %v, applied %d, before %d", name, err, s.Applied(), before)
		}
	}
	e := &state.Entry{Conds: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindNode, ID: "n"}}}, Puts: []state.EntryPut{{Key: persistence.Key{Kind: persistence.KindNode, ID: "n"}, Data: []byte{1, '{'}}}}
	if _, err := s.Codec.Read(e.Encode()); !errors.Is(err, persistence.ErrUnreadable) {
		t.Errorf("from another member: %v", err)
	}
	if _, err := s.Codec.Read([]byte("nonsense")); !errors.Is(err, persistence.ErrUnreadable) {
		t.Errorf("from another member: %v", err)
	}
	putText(t, s, "b", "2")
	if left := s.Waiting(); left != 0 {
		t.Errorf("%d proposals are remembered for ever", left)
	}
	shutRaft(t, s)
	openRaft(t, raftConfigIn(dir))
}
