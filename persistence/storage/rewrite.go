// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/dgraph-io/badger/v4"

	"ferrite/persistence/datadir"
)

// Rewritable is a storage that gives space back by copying its live pairs into a new folder while it is in use.
//
// Badger's own garbage collection cannot bound the folder. It only knows of waste that a compaction has found, compactions are rare while
// large values lie outside the tree, and it stops when the open value log has the most waste. A copy has no waste, whatever the history.
type Rewritable struct {
	log *slog.Logger

	writing sync.Mutex          // is held during a transaction; guards changed
	changed map[string]struct{} // the keys that a running copy must read again; nil = no copy runs

	mu  sync.Mutex  // guards now; writing is held as well to replace it
	now *generation // the folder in use

	retiring sync.WaitGroup
}

// generation is one folder with its open views.
type generation struct {
	*Badger
	views sync.WaitGroup
}

// NewRewritable takes over an open database.
func NewRewritable(b *Badger, log *slog.Logger) *Rewritable {
	return &Rewritable{log: log, now: &generation{Badger: b}}
}

// use returns the folder in use, which stays open until its views.Done is called.
func (r *Rewritable) use() *generation {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.now.views.Add(1)
	return r.now
}

// Dir returns the path of the folder in use.
func (r *Rewritable) Dir() string {
	g := r.use()
	defer g.views.Done()
	return g.dir
}

// Live returns about how many bytes the live keys and values have. It reads all keys, but no value log.
func (r *Rewritable) Live() (size uint64) {
	g := r.use()
	defer g.views.Done()
	txn := g.db.NewTransaction(false)
	defer txn.Discard()
	_ = g.read(func() error { // damage is reported to OnDamage
		it := txn.NewIterator(badger.IteratorOptions{})
		defer it.Close()
		for it.Rewind(); it.Valid(); it.Next() {
			size += uint64(it.Item().KeySize() + it.Item().ValueSize())
		}
		return nil
	})
	return size
}

// View implements Storage.
func (r *Rewritable) View() View {
	g := r.use()
	return &countedView{View: g.View(), of: g}
}

type countedView struct {
	View
	of *generation // nil = closed
}

func (v *countedView) Close() {
	if v.of != nil {
		v.View.Close()
		v.of.views.Done()
		v.of = nil
	}
}

// Begin implements Storage. The transaction must be discarded, also after its commit.
func (r *Rewritable) Begin() Tx {
	r.writing.Lock()
	return &trackedTx{Tx: r.now.Begin(), r: r}
}

// trackedTx notes the keys that change during a copy.
type trackedTx struct {
	Tx
	r *Rewritable // nil = discarded
}

func (t *trackedTx) note(key []byte) {
	if t.r.changed != nil {
		t.r.changed[string(key)] = struct{}{}
	}
}

func (t *trackedTx) Set(key, value []byte) error { t.note(key); return t.Tx.Set(key, value) }
func (t *trackedTx) Del(key []byte) error        { t.note(key); return t.Tx.Del(key) }

func (t *trackedTx) Discard() {
	if t.r != nil {
		t.Tx.Discard()
		t.r.writing.Unlock()
		t.r = nil
	}
}

// Close implements Storage. No Rewrite may be running.
func (r *Rewritable) Close() error {
	r.retiring.Wait()
	return r.now.Close()
}

// Target describes where a Rewrite goes.
type Target struct {
	// Dir is the new folder.
	Dir string
	// Last is the key that marks a state as complete. It is written last: if the disk loses the newest transactions, the rest must not look
	// complete.
	Last []byte
	// Copied is called with the bytes copied so far, about once a megabyte. An error cancels the copy.
	Copied func(bytes uint64) error
	// Publish durably makes Dir the folder that the next start opens. After an error the old folder must still be that one, unless
	// the error is datadir.ErrUndecided: both folders are kept then, and the caller must stop.
	Publish func() error
}

// Writes go on during a copy. What they change is copied in further rounds, and only the last round stops them.
const (
	mostRounds = 8
	fewChanges = 256             // keys that are worth no round of their own
	readerWait = 2 * time.Second // how long Rewrite waits for the old folder's last view
)

// Rewrite copies the live pairs into a new folder, continues there, and deletes the old folder when its last view is closed. Until it is
// published the new folder counts for nothing, so the process may be killed at any point. One Rewrite may run at a time.
func (r *Rewritable) Rewrite(ctx context.Context, to Target) error {
	old := r.now
	if !old.hasRoom(0) {
		return ErrNoRoom
	}
	fresh, err := Open(to.Dir, r.log)
	if err != nil {
		return errors.Join(err, os.RemoveAll(to.Dir))
	}
	c := &copier{ctx: ctx, to: to, from: old.Badger, batch: &batch{b: fresh}}
	defer c.batch.Cancel()
	if err := r.moveTo(fresh, c); err != nil {
		defer r.track(nil) // after the removal: a commit may be waiting for the room
		if errors.Is(err, datadir.ErrUndecided) {
			return errors.Join(err, fresh.Close())
		}
		return errors.Join(err, fresh.Remove())
	}
	gone := make(chan struct{})
	r.retiring.Go(func() {
		defer close(gone)
		old.views.Wait()
		if err := old.Remove(); err != nil {
			r.log.Warn("the former state is deleted at the next start", "dir", old.dir, "err", err)
		}
	})
	select {
	case <-gone:
	case <-time.After(readerWait): // a slow backup
	}
	return nil
}

// track collects changed keys in next from now on, and returns those collected so far.
func (r *Rewritable) track(next map[string]struct{}) map[string]struct{} {
	r.writing.Lock()
	defer r.writing.Unlock()
	before := r.changed
	r.changed = next
	return before
}

// moveTo fills fresh and makes it the folder in use.
func (r *Rewritable) moveTo(fresh *Badger, c *copier) error {
	r.track(map[string]struct{}{})
	if err := c.all(); err != nil {
		return err
	}
	for range mostRounds {
		keys := r.track(map[string]struct{}{})
		if err := c.again(keys); err != nil {
			return err
		}
		if len(keys) <= fewChanges {
			break
		}
	}
	r.writing.Lock()
	defer r.writing.Unlock()
	if err := c.again(r.changed); err != nil {
		return err
	}
	if err := c.finish(); err != nil {
		return err
	}
	fresh.stop, r.changed = r.now.stop, nil
	fresh.onDamage.Store(r.now.onDamage.Load())
	r.mu.Lock()
	defer r.mu.Unlock()
	r.now = &generation{Badger: fresh}
	return nil
}

// copier copies pairs from one database into a batch of another.
type copier struct {
	ctx            context.Context
	to             Target
	from           *Badger
	batch          *batch
	done, reported uint64
}

func (c *copier) pair(key, value []byte) error {
	if bytes.Equal(key, c.to.Last) {
		return nil
	}
	if c.done += uint64(len(key) + len(value)); c.done-c.reported >= 1<<20 {
		c.reported = c.done
		if err := errors.Join(c.ctx.Err(), c.to.Copied(c.done)); err != nil {
			return err
		}
	}
	return c.batch.Set(key, value)
}

// all copies every pair.
func (c *copier) all() error {
	v := c.from.View()
	defer v.Close()
	return v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		if err == nil {
			err = c.pair(bytes.Clone(key), bytes.Clone(data))
		}
		return err == nil, err
	})
}

// again copies the present values of some keys, or deletes them.
func (c *copier) again(keys map[string]struct{}) error {
	txn := c.from.db.NewTransaction(false)
	defer txn.Discard()
	for key := range keys {
		value, err := c.from.valueOf(txn, []byte(key))
		switch {
		case errors.Is(err, badger.ErrKeyNotFound):
			err = c.batch.del([]byte(key))
		case err == nil:
			err = c.pair([]byte(key), value)
		}
		if err != nil {
			return err
		}
	}
	return c.batch.Flush()
}

// finish marks the copy as complete and publishes it.
func (c *copier) finish() error {
	v := c.from.View()
	defer v.Close()
	value, err := v.Get(c.to.Last)
	if err == nil && value != nil {
		err = errors.Join(c.batch.Set(c.to.Last, value), c.batch.Flush())
	}
	if err != nil {
		return err
	}
	return c.to.Publish()
}
