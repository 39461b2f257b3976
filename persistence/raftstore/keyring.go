// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"ferrite/persistence/seal"
)

// A conductor has a ring of cluster keys: the first encrypts, all decrypt. The data folder decides which is first, not the order in the key
// file: key.check is sealed with it, and key.rotation holds both keys of a rotation.

// Keyring holds the cluster keys of a store that runs, and rotates them: alone (rotate.go) or together with the other members
// (keyrotation_cluster.go).
type Keyring struct {
	s *Store

	sealing sync.RWMutex // held for reading from sealing a transaction until it is in the queue
	flights flights
	turn    rotating
}

// takeKeys fills the ring at a start.
func (kr *Keyring) takeKeys(into *seal.Ring) error {
	ring, turn, err := seal.FolderRing(kr.s.dir, append([][]byte{kr.s.cfg.Key}, kr.s.cfg.Keys...))
	if err != nil {
		return err
	}
	into.Use(ring.Keys()...)
	if turn == nil {
		kr.tellInUse(into)
		return nil
	}
	kr.tellInUse(into, turn.From, turn.To)
	fresh, old := into.Of(turn.To), into.Of(turn.From)
	if kr.s.cfg.Net != nil {
		if !turn.Several {
			return fmt.Errorf("%s was rotating its cluster key from %s to %s alone: start it without --gossip-listen until that has ended, then as one of several", kr.s.dir, turn.From, turn.To)
		}
		kr.turn.pinned = turn.To
		return nil
	}
	into.First(turn.To) // a standalone store uses the new key at once
	kr.turn.key, kr.turn.old = fresh.Raw, old.Raw
	kr.turn.status.From = turn.From
	kr.turn.setBusy(true)
	return nil
}

// useRing replaces the ring. When it returns, all transactions sealed with the old ring are queued and counted.
func (kr *Keyring) useRing(ring ...*seal.Key) {
	kr.sealing.Lock()
	defer kr.sealing.Unlock()
	if ring[0] != kr.s.Codec.Ring.Keys()[0] {
		kr.flights.next()
	}
	kr.s.Codec.Ring.Use(ring...)
}

// told notifies Config.KeysChanged, so that derived keys follow.
func (kr *Keyring) told() {
	if kr.s.cfg.KeysChanged != nil {
		kr.s.cfg.KeysChanged(kr.s.Codec.Ring.Raw())
	}
}

// tellInUse gives Config.KeysInUse the current key of a ring, and those with these fingerprints.
func (kr *Keyring) tellInUse(ring *seal.Ring, also ...string) {
	if kr.s.cfg.KeysInUse == nil {
		return
	}
	var keys [][]byte
	for i, k := range ring.Keys() {
		if i == 0 || slices.Contains(also, k.Fingerprint) {
			keys = append(keys, k.Raw)
		}
	}
	kr.s.cfg.KeysInUse(keys)
}

// keep has the new key of a rotation stored where a start and a restore look for it (L3).
func (kr *Keyring) keep(key []byte) error {
	if kr.s.cfg.KeepKey == nil {
		return nil
	}
	if err := kr.s.cfg.KeepKey(key); err != nil {
		return fmt.Errorf("conductor %s cannot keep the new key: %w", kr.s.cfg.Name, err)
	}
	return nil
}

// SetKeys replaces the decryption keys with those of a reloaded key file. The current key and the keys of a rotation must remain. A
// standalone store ignores the call during a rotation, which owns the file.
func (kr *Keyring) SetKeys(keys [][]byte) error {
	given, err := seal.NewRing(keys...)
	if err != nil {
		return err
	}
	kr.turn.mu.Lock()
	defer kr.turn.mu.Unlock()
	if kr.turn.key != nil {
		return nil
	}
	needed := []string{kr.s.Codec.Ring.Fingerprints()[0]}
	if t, _, ok := kr.turnRecord(); ok && kr.s.port != nil {
		needed = append(needed, t.To)
		if t.Phase != turnDropping {
			needed = append(needed, t.From)
		}
	}
	if kr.turn.pinned != "" {
		needed = append(needed, kr.turn.pinned)
	}
	for _, finger := range needed {
		if given.Of(finger) == nil && kr.s.Codec.Ring.Of(finger) != nil {
			return fmt.Errorf("the key with fingerprint %s is in use, found only %s: put it back; a key is replaced by \"ferrite secrets rotate\", and dropped by \"ferrite secrets drop\"",
				finger, strings.Join(given.Fingerprints(), " and "))
		}
	}
	ring := []*seal.Key{kr.s.Codec.Ring.Keys()[0]}
	for _, k := range given.Keys() {
		if have := kr.s.Codec.Ring.Of(k.Fingerprint); have != nil {
			k = have
		}
		if !slices.ContainsFunc(ring, func(have *seal.Key) bool { return have.Fingerprint == k.Fingerprint }) {
			ring = append(ring, k)
		}
	}
	kr.useRing(ring...)
	kr.told()
	return nil
}

// flights count in-flight transactions by sealing key. All methods except old need Keyring.sealing.
type flights struct {
	all atomic.Pointer[[]*atomic.Int64] // one for each key that has sealed, the present one last
}

// now returns the counter of the current key.
func (f *flights) now() *atomic.Int64 {
	if list := f.all.Load(); list != nil {
		return (*list)[len(*list)-1]
	}
	f.all.CompareAndSwap(nil, &[]*atomic.Int64{{}})
	return f.now()
}

// next starts a counter for a new key.
func (f *flights) next() {
	f.now()
	var left []*atomic.Int64
	for _, n := range *f.all.Load() {
		if n.Load() > 0 {
			left = append(left, n)
		}
	}
	left = append(left, &atomic.Int64{})
	f.all.Store(&left)
}

// old counts the in-flight transactions of former keys.
func (f *flights) old() (n int64) {
	list := f.all.Load()
	if list == nil {
		return 0
	}
	for _, x := range (*list)[:len(*list)-1] {
		n += x.Load()
	}
	return n
}
