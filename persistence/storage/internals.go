// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"reflect"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/ristretto/v2/z"
)

// internals are the fields of an open badger that the checks need and that it does not export. A version without them panics when it is
// opened, and a test names the version whose source has been read.
type internals struct {
	levels   []level
	cacheKey *func([]byte) (uint64, uint64) // hashes the keys of the block cache

	newestLog *uint32        // number of the value log that is written; only a commit changes it
	logEnd    *atomic.Uint32 // bytes of it that are used

	manifest     *badger.Manifest // what the file MANIFEST holds
	manifestLock *sync.Mutex      // guards both
}

// level is one level of badger's tables.
type level struct {
	lock   *sync.RWMutex
	tables *[]*table.Table
	bytes  *int64
}

func internalsOf(db *badger.DB) internals {
	v := reflect.ValueOf(db)
	in := internals{
		cacheKey:  private[func([]byte) (uint64, uint64)](v, "blockCache", "keyToHash"),
		newestLog: private[uint32](v, "vlog", "maxFid"),
		logEnd:    private[atomic.Uint32](v, "vlog", "writableLogOffset"),

		manifest:     private[badger.Manifest](v, "manifest", "manifest"),
		manifestLock: private[sync.Mutex](v, "manifest", "appendLock"),
	}
	for _, l := range field(v, "lc", "levels").Seq2() {
		in.levels = append(in.levels, level{private[sync.RWMutex](l, "RWMutex"), private[[]*table.Table](l, "tables"), private[int64](l, "totalSize")})
	}
	return in
}

func field(v reflect.Value, path ...string) reflect.Value {
	for _, name := range path {
		v = reflect.Indirect(v).FieldByName(name)
	}
	return v
}

// private returns the address of an unexported field. It panics if the field has another type.
func private[T any](v reflect.Value, path ...string) *T {
	f := field(v, path...)
	return reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Interface().(*T)
}

// beforeEachBlock has badger call fn before it uses a block, with the numbers of table and block. Every reader of tables, compactions
// included, first asks the block cache, which hashes these numbers.
//
// The flush of a recovered memory table may already be running. It gets either function, and both return the same hash.
//
//go:norace
func (in internals) beforeEachBlock(fn func(key []byte)) {
	*in.cacheKey = func(key []byte) (uint64, uint64) {
		fn(key)
		return z.KeyToHash(key)
	}
}

// tables returns the tables in use. Each stays mapped until the caller has called its DecrRef.
func (in internals) tables() (all []*table.Table) {
	for _, l := range in.levels {
		l.lock.RLock()
		for _, t := range *l.tables {
			t.IncrRef()
			all = append(all, t)
		}
		l.lock.RUnlock()
	}
	return all
}

// tableIDs returns the numbers of the tables in use.
func (in internals) tableIDs() map[uint64]bool {
	ids := map[uint64]bool{}
	for _, l := range in.levels {
		l.lock.RLock()
		for _, t := range *l.tables {
			ids[t.ID()] = true
		}
		l.lock.RUnlock()
	}
	return ids
}

// shape is a number that changes with the set of tables.
func (in internals) shape() (n uint64) {
	const prime = 1099511628211
	for _, l := range in.levels {
		l.lock.RLock()
		n = (n*prime+uint64(len(*l.tables)))*prime + uint64(*l.bytes)
		l.lock.RUnlock()
	}
	return n
}
