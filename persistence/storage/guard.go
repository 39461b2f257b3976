// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/dgraph-io/badger/v4/table"

	"ferrite/persistence/datadir"
)

// Badger takes a block that it cannot read for the end of its table, whatever its ChecksumVerificationMode. A read then finds no value or
// an older one, a scan skips the rest, and a compaction drops the rest for good. None of them reports an error.
//
// The guard therefore checks each block before badger uses it. On damage it ends the read with a panic, which Badger.read turns into an
// error. Badger's own goroutines cannot be ended, so it stops them where they are: a compaction that never ends deletes nothing.
// A table's index and bloom filter are read without any call that could be checked, so the guard pins a verified copy of them.

// guard checks the tables of an open database.
type guard struct {
	internals
	dir     string
	damaged func(error)

	known atomic.Pointer[map[uint64]*guardedTable] // by number; a map is never changed
	shape atomic.Uint64                            // of the tables when known was made
	mu    sync.Mutex                               // is held while known is made

	stuck chan struct{} // closed once a goroutine or a lock of badger is lost, so that it can never close
	stick func()
}

// guardedTable is kept as long as its table, which readers may use after a compaction has replaced it.
type guardedTable struct {
	table  weak.Pointer[table.Table]
	data   []byte
	blocks []span
	sums   []atomic.Uint32 // of each compressed block, once that is verified; 0 = it is not
}

// newGuard begins to check a database whose tables have just been verified.
func newGuard(in internals, dir string, damaged func(error)) (*guard, error) {
	g := &guard{internals: in, dir: dir, damaged: damaged, stuck: make(chan struct{})}
	g.stick = sync.OnceFunc(func() { close(g.stuck) })
	g.known.Store(&map[uint64]*guardedTable{})
	if err := g.adopt(true); err != nil {
		return nil, err
	}
	in.beforeEachBlock(g.check)
	return g, nil
}

func (g *guard) isStuck() bool {
	select {
	case <-g.stuck:
		return true
	default:
		return false
	}
}

func (g *guard) file(id uint64) string { return table.NewFilename(id, g.dir) }

// follow adopts the tables that flushes and compactions have added.
func (g *guard) follow() error {
	if g.internals.shape() == g.shape.Load() {
		return nil
	}
	return g.adopt(false)
}

func (g *guard) adopt(verified bool) error {
	shape, tables := g.internals.shape(), g.tables()
	defer func() { // without the lock: the last reference deletes a table, which calls check
		for _, t := range tables {
			_ = t.DecrRef() // a file that stays is deleted at the next start
		}
	}()
	g.mu.Lock()
	defer g.mu.Unlock()
	known := maps.Clone(*g.known.Load())
	maps.DeleteFunc(known, func(_ uint64, t *guardedTable) bool { return t.table.Value() == nil })
	for _, t := range tables {
		if known[t.ID()] != nil {
			continue
		}
		if err := g.within(t.ID(), func() (err error) { known[t.ID()], err = guardTable(t, verified); return err }); err != nil {
			return err
		}
	}
	g.known.Store(&known)
	g.shape.Store(shape)
	return nil
}

// within runs a check of a mapped table, and names the file in its error.
func (g *guard) within(id uint64, check func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = errors.New("it is cut, or the disk cannot read it")
		}
		if err != nil {
			err = datadir.Damaged(g.file(id), "%v", err)
		}
	}()
	return check()
}

func guardTable(t *table.Table, verified bool) (*guardedTable, error) {
	gt := &guardedTable{table: weak.Make(t), data: t.Data}
	_, at, _, err := findIndex(t.Data)
	if err != nil {
		return nil, fmt.Errorf("its index: %w", err)
	}
	if err := pin(t.Data, at, func(end []byte) (err error) { gt.blocks, err = readIndex(end); return err }); err != nil {
		return nil, err
	}
	gt.sums = make([]atomic.Uint32, len(gt.blocks))
	for i := 0; verified && i < len(gt.blocks); i++ {
		gt.sums[i].Store(crc32.Checksum(gt.blocks[i].in(gt.data), castagnoli))
	}
	return gt, nil
}

// verify checks a block. It decompresses only one that it has not seen with these bytes before.
func (t *guardedTable) verify(i uint32) error {
	sum := crc32.Checksum(t.blocks[i].in(t.data), castagnoli)
	if sum != 0 && sum == t.sums[i].Load() {
		return nil
	}
	err := verifyBlock(t.data, t.blocks[i])
	if err == nil {
		t.sums[i].Store(sum)
	}
	return err
}

// check returns only if a block is sound. key has the numbers of table and block.
func (g *guard) check(key []byte) {
	err := g.verify(uint64(binary.BigEndian.Uint32(key)), binary.BigEndian.Uint32(key[4:]))
	if err == nil {
		return
	}
	if inRead := debug.SetPanicOnFault(true); inRead { // only Badger.read sets that
		panic(err)
	}
	g.stick()
	g.damaged(err)
	select {}
}

func (g *guard) verify(id uint64, block uint32) error {
	t := (*g.known.Load())[id]
	if t == nil {
		if err := g.follow(); err != nil {
			return err
		}
		if t = (*g.known.Load())[id]; t == nil {
			return nil // badger has just written the table, and is opening it
		}
	}
	return g.within(id, func() error { return t.verify(block) })
}

// read runs a function that reads the database, and returns the damage that it meets.
func (b *Badger) read(fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *datadir.Damage:
			err = b.damaged(p)
		case interface{ Addr() uintptr }: // a mapped value log; badger still holds the file's lock
			b.guard.stick()
			err = b.damaged(datadir.Damaged(b.dir, "a value log is cut, or the disk cannot read it"))
		default:
			panic(p)
		}
	}()
	if err := b.guard.follow(); err != nil {
		return b.damaged(err)
	}
	return fn()
}

// OnDamage names the function that learns of all damage that is found, also by badger's compactions. It may be called from any goroutine,
// more than once, and must not wait for the database.
func (b *Badger) OnDamage(fn func(error)) { b.onDamage.Store(&fn) }

// damaged reports damage and returns it. The next start checks all values.
func (b *Badger) damaged(err error) error {
	b.raiseSuspicion()
	if fn := b.onDamage.Load(); fn != nil {
		(*fn)(err)
	}
	return err
}
