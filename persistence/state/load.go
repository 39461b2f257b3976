// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/binary"
	"fmt"
	"runtime"
	"sync"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/storage"
)

// Loaded is the content of a storage, decoded into memory.
type Loaded struct {
	x       *index
	queue   []EventKey
	applied node.Rev
	digest  Digest
	loaded  uint64 // see Digest.Loaded; of what was found
}

// Check reports whether the records and events that were found are those of the storage's digest. The values on disk only, and the large
// values, are left to a scrub.
func (l *Loaded) Check() error {
	if l.loaded != l.digest.Loaded {
		return fmt.Errorf("the data of revision %d does not match its digest: a record is missing or has changed", l.applied)
	}
	return nil
}

// keptDigest returns the digest of a view. If that is stale, because an older version has written last, it is computed again.
func keptDigest(v storage.View, applied node.Rev) (Digest, error) {
	record, err := v.Get(digestPair)
	if kept := decodeDigest(record); err != nil || kept.Rev >= applied {
		return kept.Digest, err
	}
	m, err := Measure(v, func(int) error { return nil })
	return m.Found.Digest, err
}

// Load materialises a storage. Decoding is the larger part of it and is spread over the processors.
func (r *Replica) Load(store storage.Storage) (*Loaded, error) {
	v := store.View()
	defer v.Close()
	l := &Loaded{x: newIndex()}
	var err error
	if l.applied, err = AppliedOf(v); err != nil {
		return nil, err
	}
	if l.digest, err = keptDigest(v, l.applied); err != nil {
		return nil, err
	}
	if err := r.loadRecords(v, l); err != nil {
		return nil, err
	}
	if err := l.x.joinSteps(v); err != nil {
		return nil, err
	}
	err = v.Scan([]byte{KeyEvent}, nil, func(key []byte, _ func() ([]byte, error)) (bool, error) {
		q, err := ParseEventKey(key)
		l.queue, l.loaded = append(l.queue, q), l.loaded+eventDigest(key).Loaded
		return err == nil, err
	})
	if err != nil {
		return nil, err
	}
	held := len(l.queue)
	for _, n := range l.x.count {
		held += n
	}
	if l.applied == 0 && held > 0 {
		return nil, datadir.Damaged("it", "it holds %d records and events, but does not say up to which entry of the log: what a restored snapshot ends with is gone", held)
	}
	return l, nil
}

// AppliedIn is the newest entry whose effects a storage holds.
func AppliedIn(store storage.Storage) (node.Rev, error) {
	v := store.View()
	defer v.Close()
	return AppliedOf(v)
}

// AppliedOf is the newest entry whose effects are all in a view.
func AppliedOf(v storage.View) (node.Rev, error) {
	data, err := v.Get([]byte{KeyApplied})
	if err != nil || len(data) != 8 {
		return 0, err
	}
	return node.Rev(binary.BigEndian.Uint64(data)), nil
}

type storedRec struct {
	key  persistence.Key
	data []byte
}

func (r *Replica) loadRecords(v storage.View, l *Loaded) error {
	const batch = 64
	x, components := l.x, loadedComponents{}
	work := make(chan []storedRec, 2*runtime.GOMAXPROCS(0))
	var (
		wg     sync.WaitGroup
		mu     sync.Mutex // guards l, components and failed
		failed error
	)
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for list := range work {
				recs := make([]*Stored, 0, len(list))
				var err error
				for _, s := range list {
					var c *Stored
					if c, err = r.decodeWhole(s.key, s.data); err != nil {
						break
					}
					recs = append(recs, c)
				}
				mu.Lock()
				if failed == nil {
					failed = err
				}
				for _, c := range recs {
					if c.Key.Kind == persistence.KindFirmware {
						components[c.Key.ID] = componentsOf(c)
						continue
					}
					x.put(c)
					l.loaded += c.hash
				}
				mu.Unlock()
			}
		})
	}
	var list []storedRec
	err := v.Scan([]byte{KeyRecord}, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		k, err := ParseRecordKey(key)
		if err != nil {
			return false, err
		}
		switch {
		case !k.Kind.Known():
			return false, fmt.Errorf("record %d/%s: unknown kind: %w", k.Kind, k.ID, datadir.ErrNewer)
		case k == DigestKey:
			return true, nil
		case k.Kind.Info().OnDisk:
			hash := pairHash(key, nil)
			mu.Lock()
			x.count[k.Kind]++
			l.loaded += hash
			mu.Unlock()
			if k.Kind != persistence.KindFirmware {
				return true, nil
			}
		}
		data, err := value()
		if err != nil || k.Kind == persistence.KindFirmware && !mayHoldComponents(data) {
			return err == nil, err
		}
		list = append(list, storedRec{k, append([]byte(nil), data...)})
		if len(list) == batch {
			work <- list
			list = nil
		}
		return true, nil
	})
	work <- list
	close(work)
	wg.Wait()
	components.join(x)
	if err == nil {
		err = failed
	}
	return err
}

// Adopt makes a storage and what was loaded from it the replica's state, in one step. end closes the former storage when its last reader
// has left. Watchers must read everything again (R5).
func (r *Replica) Adopt(store storage.Storage, l *Loaded) (end func() error) {
	r.mu.Lock()
	old := r.store
	r.store = &sharedKV{Storage: store}
	r.x = l.x
	r.queue.reset(l.queue)
	r.ring, r.deleted = ring{floor: l.applied}, deletions{floor: l.applied}
	r.nodeTree = nil
	for k := range r.ageTrees {
		r.stale(k)
	}
	r.applied.Store(uint64(l.applied))
	r.digest.reset(DigestAt{l.applied, l.digest})
	r.mu.Unlock()
	r.changed.Fire()
	return func() error {
		old.users.Wait()
		return old.Close()
	}
}
