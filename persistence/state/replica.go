// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/btree"

	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/internal/broadcast"
	"ferrite/persistence/storage"
)

// Replica is the state machine with its readers: all that the stores share. One goroutine at a time calls apply; readers may run in any
// goroutine.
type Replica struct {
	Codec *Codec
	// OnDigestCheck receives the state at each write of DigestCheckKey. It must not wait, and is set before the first Apply; it may be nil.
	OnDigestCheck func(Measurer)

	bounds Bounds
	onFail func(error) // storage failed: ends the process

	digest  runningDigest
	applied atomic.Uint64
	changed broadcast.Event // fires when applied moved or the replica stopped

	commits, accepted, conflicts, dropped, moved atomic.Uint64

	// proposed are the entries that this member has given to the log and waits for (txid to *entry): their values need
	// not be decoded again.
	proposed sync.Map

	mu       sync.RWMutex // guards the fields below; apply alone writes them, under Lock
	store    *sharedKV
	x        *index
	ring     ring
	deleted  deletions
	queue    outboxQueue
	nodeTree *btree.BTreeG[*node.Node]                    // copy of x.nodes at this time, nil = none yet
	ageTrees map[persistence.Kind]**btree.BTreeG[*Stored] // likewise of x.byAge; the map itself stays
	Err      error                                        // why nothing is applied or served any more
}

// NewReplica returns an empty replica over a storage. It calls onFail on a read or write error.
func NewReplica(c *Codec, bounds Bounds, store storage.Storage, onFail func(error)) *Replica {
	r := &Replica{Codec: c, bounds: config.Complete(bounds), onFail: onFail, store: &sharedKV{Storage: store}, x: newIndex(), ageTrees: map[persistence.Kind]**btree.BTreeG[*Stored]{}}
	for k := range r.x.byAge {
		r.ageTrees[k] = new(*btree.BTreeG[*Stored])
	}
	return r
}

// sharedKV counts its readers, so that it is not closed while in use.
type sharedKV struct {
	storage.Storage
	users sync.WaitGroup
}

// Latest reads a key as of the last commit, without waiting for a storage that writes behind.
func (s *sharedKV) Latest(key []byte) ([]byte, error) {
	if behind, ok := s.Storage.(*storage.Behind); ok {
		return behind.Latest(key)
	}
	v := s.View()
	defer v.Close()
	return v.Get(key)
}

// holdStorage counts the caller among the storage's users.
func (r *Replica) holdStorage() (*sharedKV, error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if r.Err != nil {
		return nil, r.Err
	}
	r.store.users.Add(1)
	return r.store, nil
}

// View opens a reader of the storage, which holds all that is applied by now; done must be called after it.
func (r *Replica) View() (v storage.View, done func(), err error) {
	s, err := r.holdStorage()
	if err != nil {
		return nil, nil, err
	}
	v = s.View() // without the lock: it may wait for the storage
	if err := r.Stopped(); err != nil {
		v.Close()
		s.users.Done()
		return nil, nil, err
	}
	return v, func() { v.Close(); s.users.Done() }, nil
}

// StartAt sets the applied revision before the storage is loaded.
func (r *Replica) StartAt(applied node.Rev) { r.applied.Store(uint64(applied)) }

// Stop makes every later call return err; the first reason stays.
func (r *Replica) Stop(err error) {
	r.mu.Lock()
	if r.Err == nil {
		r.Err = err
	}
	r.mu.Unlock()
	r.changed.Fire()
}

// Stopped is why nothing is applied or served any more; nil = it runs.
func (r *Replica) Stopped() error {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.Err
}

// Shut stops the replica and closes its storage once the last reader has left.
func (r *Replica) Shut() error {
	r.Stop(persistence.ErrClosed)
	r.store.users.Wait()
	return r.store.Close()
}

// Watch implements Store.
func (r *Replica) Watch(ctx context.Context, from node.Rev) persistence.Watcher {
	ctx, cancel := context.WithCancel(ctx)
	return &watcher{r: r, ctx: ctx, cancel: cancel, at: from}
}

func (r *Replica) changesAfter(from node.Rev, max int) ([]persistence.Change, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.ring.after(from, r.Applied(), max)
}

// Applied implements Store.
func (r *Replica) Applied() node.Rev { return node.Rev(r.applied.Load()) }

// WaitApplied implements Store.
func (r *Replica) WaitApplied(ctx context.Context, rev node.Rev) error {
	for r.Applied() < rev {
		wake := r.changed.Next()
		if r.Applied() >= rev {
			break
		}
		if err := r.Stopped(); err != nil {
			return err
		}
		select {
		case <-wake:
		case <-ctx.Done():
			return fmt.Errorf("waiting for revision %d, the local replica is at %d: %w", rev, r.Applied(), ctx.Err())
		}
	}
	return nil
}

// Stats implements Store.
func (r *Replica) Stats() persistence.Stats {
	r.mu.RLock()
	depth := r.queue.len() - r.sent()
	r.mu.RUnlock()
	return persistence.Stats{
		Commits:       r.commits.Load(),
		Transactions:  r.accepted.Load(),
		Conflicts:     r.conflicts.Load(),
		OutboxDepth:   depth,
		OutboxDropped: r.dropped.Load(),
		Applied:       r.Applied(),
	}
}

// Backup implements Store. Unlike a snapshot, a backup has no receipts.
func (r *Replica) Backup(w io.Writer) (node.Rev, error) { return r.MarkedBackup(w, 0) }

// MarkedBackup is Backup with the marks that a restored folder gets.
func (r *Replica) MarkedBackup(w io.Writer, marks datadir.Marks) (node.Rev, error) {
	before := r.Codec.Ring.Fingerprints()
	v, done, err := r.View()
	if err != nil {
		return 0, err
	}
	defer done()

	info := r.BackupInfo()
	info.Marks = marks
	info.Pairs = max(0, info.Pairs-r.Len(persistence.KindReceipt))
	for _, key := range before {
		if !slices.Contains(info.Keys, key) { // a rotation has just dropped it, and the view may be older
			info.Keys = append(info.Keys, key)
		}
	}
	return writeBackup(w, v, info, writeWithoutReceipts)
}

// BackupInfo returns the header of a backup or snapshot.
func (r *Replica) BackupInfo() BackupInfo {
	r.mu.RLock()
	defer r.mu.RUnlock()
	info := BackupInfo{Keys: r.Codec.Ring.Fingerprints(), Pairs: r.queue.len()}
	for _, n := range r.x.count {
		info.Pairs += n
	}
	return info
}

// seconds is how the outbox keeps time. A long retention reaches back before 1970, which is earlier than any event.
func seconds(t time.Time) uint32 { return uint32(min(max(t.Unix(), 0), math.MaxUint32)) }
