// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"

	"github.com/dgraph-io/badger/v4"

	"ferrite/persistence/datadir"
)

// Badger is a storage on a disk. Each commit is durable when it returns.
type Badger struct {
	db         *badger.DB
	compactors *compactors
	log        badgerLog
	dir        string
	stop       <-chan struct{}                  // see WaitForRoom
	free       func(dir string) (uint64, error) // for tests; see datadir.Disk

	guard    *guard
	onDamage atomic.Pointer[func(error)]

	written   writtenFiles     // belongs to the goroutine that commits
	olderLogs map[uint64]int64 // the value logs of earlier processes, with their sizes
	firstLog  uint64           // the first one of this process
}

// Badger makes the files of a memory table and of a value log twice as large as these sizes, at which it begins the next one.
const (
	memTableSize = 4 << 20
	valueLogSize = 32 << 20
)

// mostFlushes is how many failed memtable flushes, a second apart, Close waits for before it gives up.
const mostFlushes = 3

// Open opens the database after it has checked all of its files.
func Open(dir string, log *slog.Logger) (*Badger, error) { return openChecked(dir, log, allValues) }

// OpenQuickly is Open without reading the older value logs, whose values are checked when they are read. After such a read has failed, it
// checks everything again.
func OpenQuickly(dir string, log *slog.Logger) (*Badger, error) {
	if suspect(dir) {
		return Open(dir, log)
	}
	return openChecked(dir, log, quickValues)
}

// openChecked has settings for little memory: 4 MB tables in memory, all but the smallest values in 32 MB value logs. A transaction may then hold
// 15 % of 4 MB; FullTx and the limits of an entry stay within it. For budget see stateFiles.
func openChecked(dir string, log *slog.Logger, budget int64) (*Badger, error) {
	o := badger.DefaultOptions(dir)
	o.SyncWrites = true
	o.MemTableSize = memTableSize
	o.BaseTableSize = 2 << 20
	o.ValueThreshold = inline
	o.ValueLogFileSize = valueLogSize
	o.BlockCacheSize = 8 << 20
	o.NumCompactors = 2
	o.NumVersionsToKeep = 1
	o.DetectConflicts = false
	o.MetricsEnabled = false
	o.VerifyValueChecksum = true
	words := badgerLog{log, make(chan error, 1), new(atomic.Uint64)}
	o.Logger = words
	if err := checkState(dir, o, budget, log); err != nil {
		return nil, datadir.CannotOpen("state", dir, err)
	}
	db, err := badger.Open(o)
	if err != nil {
		return nil, datadir.CannotOpen("state", dir, err)
	}
	b := &Badger{db: db, log: words, dir: dir}
	if b.guard, err = newGuard(internalsOf(db), dir, func(err error) { _ = b.damaged(err) }); err == nil {
		err = b.noteLogs()
	}
	if err != nil {
		return nil, errors.Join(datadir.CannotOpen("state", dir, err), db.Close())
	}
	b.compactors = controlCompactors(db)
	return b, nil
}

// Close flushes the memtables. Badger retries that forever, so on a failed disk a conductor would never exit. Unflushed data is in badger's
// own log and is replayed at the next start. On a full disk the flush would kill the process, so the files stay open as they are.
// So they do if damage has stopped a part of badger.
func (b *Badger) Close() error {
	return b.end(func() error {
		if !b.hasRoom(0) {
			return nil
		}
		return b.db.Close()
	})
}

// end runs a function that closes the database, and gives up if that cannot succeed. It does not begin to close a database that is stuck,
// because badger would write a table before it blocks, while the caller already moves or deletes the folder.
func (b *Badger) end(closeDB func() error) error {
	done := make(chan error, 1)
	go func() {
		b.compactors.release()
		if !b.guard.isStuck() {
			done <- closeDB()
		}
	}()
	for failed := 0; ; {
		select {
		case err := <-done:
			return err
		case <-b.guard.stuck:
			return nil
		case err := <-b.log.unflushed:
			if failed++; failed == mostFlushes {
				return fmt.Errorf("the state cannot be written to its disk: %w", err)
			}
		}
	}
}

// Remove closes the database and deletes its folder.
func (b *Badger) Remove() error {
	err := b.end(func() (err error) {
		if !b.hasRoom(0) {
			err = b.db.DropAll() // makes room, and leaves nothing to flush
		}
		return errors.Join(err, b.db.Close())
	})
	return errors.Join(err, os.RemoveAll(b.dir))
}

// Batch takes any number of pairs, in as many transactions as they need.
type Batch interface {
	Set(key, value []byte) error
	Flush() error // writes what is left
	Cancel()      // may follow Flush
}

// Batch fills a storage that nobody uses yet.
func (b *Badger) Batch() Batch { return &batch{b: b} }

// View implements Storage.
func (b *Badger) View() View { return badgerView{b, b.db.NewTransaction(false)} }

type badgerView struct {
	b   *Badger
	txn *badger.Txn
}

func (v badgerView) Close() { v.txn.Discard() }

func (v badgerView) Get(key []byte) ([]byte, error) { return v.b.get(v.txn, key) }

func (b *Badger) get(txn *badger.Txn, key []byte) ([]byte, error) {
	value, err := b.valueOf(txn, key)
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil, nil
	}
	return value, err
}

func (b *Badger) valueOf(txn *badger.Txn, key []byte) (value []byte, err error) {
	err = b.read(func() error {
		item, err := txn.Get(key)
		if err == nil {
			value, err = b.readValue(item, nil)
		}
		return err
	})
	return value, err
}

func (v badgerView) Scan(prefix, from []byte, fn func([]byte, func() ([]byte, error)) (bool, error)) error {
	return v.b.read(func() error { return v.scan(prefix, from, fn) })
}

func (v badgerView) scan(prefix, from []byte, fn func([]byte, func() ([]byte, error)) (bool, error)) error {
	it := v.txn.NewIterator(badger.IteratorOptions{Prefix: prefix})
	defer it.Close()
	if from == nil {
		from = prefix
	}
	var buf []byte
	for it.Seek(from); it.Valid(); it.Next() {
		item := it.Item()
		more, err := fn(item.Key(), func() ([]byte, error) {
			var err error
			buf, err = v.b.readValue(item, buf)
			return buf, err
		})
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// Begin implements Storage.
func (b *Badger) Begin() Tx { return b.begin() }

func (b *Badger) begin() *badgerTx { return &badgerTx{b: b, txn: b.db.NewTransaction(true)} }

type badgerTx struct {
	txn   *badger.Txn
	b     *Badger
	taken int // see Size
	bytes int // of keys and values
}

// Values of inline bytes and more lie in the value log, where badger's compactions do not copy them again and again.
// badger bounds a transaction by bytes and by keys; keyCost makes one figure of both.
const (
	inline  = 256
	KeyCost = 96
)

func (t *badgerTx) Get(key []byte) ([]byte, error) { return t.b.get(t.txn, key) }

func (t *badgerTx) Keys(prefix []byte, fn func(key []byte)) error {
	return badgerView{t.b, t.txn}.Scan(prefix, nil, func(key []byte, _ func() ([]byte, error)) (bool, error) {
		fn(key)
		return true, nil
	})
}

// cost is what a key with its value takes of a transaction.
func cost(key, value []byte) int {
	if len(value) < inline {
		return KeyCost + len(key) + len(value)
	}
	return KeyCost + len(key)
}

func (t *badgerTx) Set(key, value []byte) error {
	t.taken += cost(key, value)
	t.bytes += len(key) + len(value)
	return t.txn.Set(key, value)
}

func (t *badgerTx) Del(key []byte) error {
	t.taken += cost(key, nil)
	return t.txn.Delete(key)
}

func (t *badgerTx) Commit() error {
	if err := t.b.makeRoom(t.bytes); err != nil {
		return err
	}
	t.b.compactors.resume()
	if err := t.b.checkWritten(); err != nil { // last, because a file that is cut after it kills the process
		return err
	}
	return t.txn.Commit()
}

func (t *badgerTx) Size() int { return t.taken }
func (t *badgerTx) Discard()  { t.txn.Discard() }

// badgerLog forwards badger's log to slog, with its info level as debug.
type badgerLog struct {
	log       *slog.Logger
	unflushed chan error     // the last flush failure, which badger only logs
	unread    *atomic.Uint64 // the value log in which a read failed last; 0 = none
}

func (l badgerLog) say(level func(string, ...any), format string, args []any) {
	level("badger", "text", strings.TrimSpace(fmt.Sprintf(format, args...)))
}

func (l badgerLog) Errorf(f string, a ...any) {
	l.say(l.log.Error, f, a)
	l.noteUnread(f, a)
	if err, ok := first(a).(error); ok && strings.HasPrefix(f, "error flushing memtable") {
		select {
		case l.unflushed <- err:
		default: // Close is not waiting yet
		}
	}
}

func first(a []any) any {
	if len(a) == 0 {
		return nil
	}
	return a[0]
}

func (l badgerLog) Warningf(f string, a ...any) {
	if strings.HasPrefix(f, "%s might be too small") || strings.HasPrefix(f, "Cache life expectancy") { // intentional
		l.say(l.log.Debug, f, a)
		return
	}
	l.say(l.log.Warn, f, a)
}
func (l badgerLog) Infof(f string, a ...any) { l.say(l.log.Debug, f, a) }
func (l badgerLog) Debugf(string, ...any)    {}
