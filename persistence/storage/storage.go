// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"strings"
	"sync"

	"github.com/google/btree"
)

// Storage is what the state machine asks of its storage: badger, or a tree in memory. One goroutine writes.
type Storage interface {
	Begin() Tx
	View() View
	Close() error
}

// View reads one point in time. Get returns nil for an absent key. Scan walks keys with the prefix from the given key
// on (nil = the first); what it passes to fn is valid only until fn returns.
type View interface {
	Get(key []byte) ([]byte, error)
	Scan(prefix, from []byte, fn func(key []byte, value func() ([]byte, error)) (more bool, err error)) error
	Close()
}

// Tx is one atomic write that sees its own changes. It owns the slices that it is given.
type Tx interface {
	Get(key []byte) ([]byte, error)
	Keys(prefix []byte, fn func(key []byte)) error
	Set(key, value []byte) error
	Del(key []byte) error
	Size() int // bytes and keys taken so far, in bytes
	Commit() error
	Discard()
}

// FullTx is what one transaction may hold, in bytes; a transaction that needs more goes alone.
const FullTx = 600 << 10

// Tree is a storage in memory.
type Tree struct {
	mu   sync.Mutex // guards tree; a clone needs no lock
	tree *btree.BTreeG[memItem]
}

type memItem struct {
	key   string
	value []byte
}

// NewTree returns an empty Tree.
func NewTree() *Tree {
	return &Tree{tree: btree.NewG(32, func(a, b memItem) bool { return a.key < b.key })}
}

// Begin implements Storage.
func (m *Tree) Begin() Tx { return &memTx{m: m} }

// Close implements Storage.
func (m *Tree) Close() error { return nil }

// View implements Storage.
func (m *Tree) View() View {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &memView{tree: m.tree.Clone()}
}

type memView struct{ tree *btree.BTreeG[memItem] }

func (v *memView) Close() {}

func (v *memView) Get(key []byte) ([]byte, error) {
	item, ok := v.tree.Get(memItem{key: string(key)})
	if !ok {
		return nil, nil
	}
	return item.value, nil
}

func (v *memView) Scan(prefix, from []byte, fn func([]byte, func() ([]byte, error)) (bool, error)) error {
	if from == nil {
		from = prefix
	}
	var err error
	v.tree.AscendGreaterOrEqual(memItem{key: string(from)}, func(item memItem) bool {
		if !strings.HasPrefix(item.key, string(prefix)) {
			return false
		}
		var more bool
		more, err = fn([]byte(item.key), func() ([]byte, error) { return item.value, nil })
		return more && err == nil
	})
	return err
}

// memTx writes through: the state machine never rolls back; it stops instead.
type memTx struct{ m *Tree }

func (t *memTx) Get(key []byte) ([]byte, error) {
	t.m.mu.Lock()
	defer t.m.mu.Unlock()
	return (&memView{tree: t.m.tree}).Get(key)
}

func (t *memTx) Keys(prefix []byte, fn func(key []byte)) error {
	v := t.m.View()
	defer v.Close()
	return v.Scan(prefix, nil, func(key []byte, _ func() ([]byte, error)) (bool, error) {
		fn(key)
		return true, nil
	})
}

func (t *memTx) Set(key, value []byte) error {
	t.m.mu.Lock()
	defer t.m.mu.Unlock()
	t.m.tree.ReplaceOrInsert(memItem{key: string(key), value: value})
	return nil
}

func (t *memTx) Del(key []byte) error {
	t.m.mu.Lock()
	defer t.m.mu.Unlock()
	t.m.tree.Delete(memItem{key: string(key)})
	return nil
}

func (t *memTx) Size() int     { return 0 }
func (t *memTx) Commit() error { return nil }
func (t *memTx) Discard()      {}
