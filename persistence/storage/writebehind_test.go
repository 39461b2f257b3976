// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// slowKV is a tree in memory whose transactions are visible only when they are committed, and wait for gate before that.
type slowKV struct {
	*Tree
	mu      sync.Mutex // guards the fields below
	gate    chan struct{}
	err     error
	commits []map[string]string // the whole content after each
}

func newSlowKV() *slowKV { return &slowKV{Tree: NewTree()} }

func (s *slowKV) Begin() Tx { return &slowTx{s: s, memTx: &memTx{m: s.Tree}} }

type slowTx struct {
	*memTx
	s   *slowKV
	ops []func() error
}

func (t *slowTx) Set(key, value []byte) error {
	t.ops = append(t.ops, func() error { return t.memTx.Set(key, value) })
	return nil
}

func (t *slowTx) Del(key []byte) error {
	t.ops = append(t.ops, func() error { return t.memTx.Del(key) })
	return nil
}

func (t *slowTx) Commit() error {
	t.s.mu.Lock()
	gate, err := t.s.gate, t.s.err
	t.s.mu.Unlock()
	if gate != nil {
		<-gate
	}
	for _, op := range t.ops {
		if err == nil {
			err = op()
		}
	}
	if err != nil {
		return err
	}
	t.s.mu.Lock()
	defer t.s.mu.Unlock()
	t.s.commits = append(t.s.commits, contentOf(t.s.Tree))
	return nil
}

func contentOf(store Storage) map[string]string {
	v := store.View()
	defer v.Close()
	out := map[string]string{}
	_ = v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		out[string(key)] = string(data)
		return true, err
	})
	return out
}

func put(t *testing.T, w Storage, pairs ...string) {
	t.Helper()
	tx := w.Begin()
	for i := 0; i < len(pairs); i += 2 {
		if err := tx.Set([]byte(pairs[i]), []byte(pairs[i+1])); err != nil {
			t.Fatal(err)
		}
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
}

func noFailure(t *testing.T) func(error) {
	return func(err error) { t.Errorf("the storage failed: %v", err) }
}

// What is queued while the storage is busy becomes one transaction, and is seen by later transactions meanwhile.
func TestWritesGatherWhileTheStorageIsBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowKV()
		s.gate = make(chan struct{})
		w := WriteBehind(s, noFailure(t))
		put(t, w, "a", "1")
		time.Sleep(2 * gather)
		synctest.Wait() // the first is being written and waits
		for i := range 20 {
			put(t, w, fmt.Sprint("b", i), "2")
		}
		tx := w.Begin()
		for key, want := range map[string]string{"a": "1", "b7": "2"} {
			if got, err := tx.Get([]byte(key)); string(got) != want || err != nil {
				t.Errorf("%s of a queued transaction: %q, %v, wanted %q", key, got, err, want)
			}
		}
		close(s.gate)
		if got := contentOf(w); len(got) != 21 {
			t.Errorf("a view holds %d keys, wanted all 21 that were queued before it", len(got))
		}
		if len(s.commits) != 2 {
			t.Errorf("%d transactions, wanted 2: what came while the first was written goes together", len(s.commits))
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
	})
}

// Queued changes are written after a short delay without any request. A view does not wait for that delay.
func TestWhatIsQueuedIsWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowKV()
		w := WriteBehind(s, noFailure(t))
		put(t, w, "a", "1")
		put(t, w, "b", "1")
		start := time.Now()
		if got := contentOf(w); len(got) != 2 || time.Since(start) != 0 {
			t.Errorf("a view holds %v after %s", got, time.Since(start))
		}
		put(t, w, "c", "1")
		time.Sleep(2 * gather)
		synctest.Wait()
		if len(s.commits) != 2 || len(s.commits[1]) != 3 {
			t.Errorf("written: %v", s.commits)
		}
		put(t, w, "d", "1")
		if err := w.Close(); err != nil || len(s.commits) != 3 {
			t.Errorf("closing: %v; %d transactions, wanted 3: what is queued is written first", err, len(s.commits))
		}
	})
}

// A slow storage blocks the log, so the queue stays bounded.
func TestAFullQueueWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowKV()
		s.gate = make(chan struct{})
		w := WriteBehind(s, noFailure(t))
		value := strings.Repeat("v", 1<<20)
		done := 0
		go func() {
			for i := range 20 {
				put(t, w, fmt.Sprint(i), value)
				done++
			}
		}()
		synctest.Wait()
		if limit := 2 * (behindBytes>>20 + 1); done == 0 || done > limit {
			t.Errorf("%d MB are queued, wanted at most %d", done, limit)
		}
		close(s.gate)
		synctest.Wait()
		if got := contentOf(w); len(got) != 20 {
			t.Errorf("%d keys, wanted 20", len(got))
		}
		_ = w.Close()
	})
}

// A storage failure reaches the replica before it reaches a waiting caller.
func TestAFailedWriteEndsAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowKV()
		s.err = errors.New("no space left on device")
		var heard error
		w := WriteBehind(s, func(err error) { heard = err })
		put(t, w, "a", "1")
		w.View().Close()
		if !errors.Is(heard, s.err) {
			t.Errorf("heard of %v", heard)
		}
		if err := w.Begin().Commit(); !errors.Is(err, s.err) {
			t.Errorf("a commit after a failure: %v", err)
		}
		if err := w.Begin().Keys(nil, func([]byte) {}); !errors.Is(err, s.err) {
			t.Errorf("keys after a failure: %v", err)
		}
		_ = w.Close()
	})
}

// After each transaction the storage holds exactly what it held after one of the commits (R5: a prefix of the log), and a
// transaction reads what a storage that is written at once would answer.
func TestTheStorageHoldsAPrefix(t *testing.T) {
	for seed := range uint64(20) {
		rnd := rand.New(rand.NewPCG(seed, 1))
		s := newSlowKV()
		w := WriteBehind(s, noFailure(t))
		model := map[string]string{}
		var after []map[string]string
		for n := range 300 {
			tx := w.Begin()
			now := maps.Clone(model)
			for range rnd.IntN(4) {
				key := fmt.Sprintf("%c%d", 'x'+rune(rnd.IntN(2)), rnd.IntN(12))
				switch rnd.IntN(4) {
				case 0:
					delete(now, key)
					_ = tx.Del([]byte(key))
				case 1:
					if got, err := tx.Get([]byte(key)); string(got) != now[key] || err != nil {
						t.Fatalf("seed %d: %s is %q (%v), wanted %q", seed, key, got, err, now[key])
					}
				default:
					now[key] = fmt.Sprint(n)
					_ = tx.Set([]byte(key), []byte(now[key]))
				}
			}
			if rnd.IntN(10) == 0 {
				checkKeys(t, tx, now)
			}
			now["applied"] = fmt.Sprint(n)
			_ = tx.Set([]byte("applied"), []byte(now["applied"]))
			if err := tx.Commit(); err != nil {
				t.Fatal(err)
			}
			model = now
			after = append(after, now)
			if rnd.IntN(15) == 0 && !maps.Equal(contentOf(w), model) {
				t.Fatalf("seed %d: a view holds %v, wanted %v", seed, contentOf(w), model)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		for _, got := range s.commits {
			var n int
			if _, err := fmt.Sscan(got["applied"], &n); err != nil || !maps.Equal(got, after[n]) {
				t.Fatalf("seed %d: the storage held %v, which it never held after a commit (%v)", seed, got, err)
			}
		}
		if len(s.commits) == 0 || !maps.Equal(s.commits[len(s.commits)-1], model) {
			t.Fatalf("seed %d: the last transaction is not the last commit", seed)
		}
	}
}

func checkKeys(t *testing.T, tx Tx, want map[string]string) {
	t.Helper()
	var got []string
	if err := tx.Keys([]byte("x"), func(key []byte) { got = append(got, string(bytes.Clone(key))) }); err != nil {
		t.Fatal(err)
	}
	var all []string
	for key := range want {
		if strings.HasPrefix(key, "x") {
			all = append(all, key)
		}
	}
	slices.Sort(got)
	slices.Sort(all)
	if !slices.Equal(got, all) {
		t.Fatalf("keys: %v, wanted %v", got, all)
	}
}
