// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"errors"
	"fmt"
	"strings"

	"github.com/google/btree"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/storage"
)

// Node implements Store.
func (r *Replica) Node(uuid string) (*node.Node, bool) {
	if c := r.lookup(persistence.Key{Kind: persistence.KindNode, ID: uuid}); c != nil {
		return c.Value.(*node.Node), true
	}
	return nil, false
}

func (r *Replica) lookup(k persistence.Key) *Stored {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.x.get(k)
}

// Get implements Store.
func (r *Replica) Get(k persistence.Key) (persistence.Record, bool) {
	c := r.lookup(k)
	if c == nil && k.Kind.Info().OnDisk {
		c = r.fromDisk(k)
	}
	if c == nil {
		return persistence.Record{}, false
	}
	return c.record(), true
}

// viewOrFail is View for a reader that has no error to return. While the replica is damaged it fails as the read that found the damage did,
// because its empty answer would be taken for the truth.
func (r *Replica) viewOrFail() (storage.View, func(), error) {
	v, done, err := r.View()
	r.failIfDamaged(err)
	return v, done, err
}

func (r *Replica) failIfDamaged(err error) {
	if errors.Is(err, persistence.ErrDamaged) {
		r.onFail(err)
	}
}

// fromDisk reads a record of a kind that is kept on disk only; nil when there is none.
func (r *Replica) fromDisk(k persistence.Key) *Stored {
	v, done, err := r.sourceOf(k)
	if err != nil {
		r.failIfDamaged(err)
		return nil
	}
	defer done()
	data, err := v.Get(RecordKey(k))
	if err != nil {
		r.onFail(fmt.Errorf("reading record %d/%s: %w", k.Kind, k.ID, err))
		return nil
	}
	if data == nil {
		return nil
	}
	c, err := r.decodeWhole(k, data)
	if err != nil {
		r.Stop(err)
		return nil
	}
	if err := c.join(v); err != nil {
		r.onFail(fmt.Errorf("reading %s %s: %w", k.Kind.Info().Name, k.ID, err))
		return nil
	}
	return c
}

// unjoined returns a value on the disk with references in place of its large parts; nil = it is missing, or cannot be read.
func (r *Replica) unjoined(from getter, k persistence.Key) any {
	data, err := from.Get(RecordKey(k))
	if err != nil || data == nil {
		return nil
	}
	c, body, err := DecodeRecord(k, data)
	if err != nil || r.fill(c, body, nil) != nil {
		return nil
	}
	return c.Value
}

// join reads the large and the packed parts of a record that is kept on disk only.
func (r *Stored) join(from getter) error {
	if firmware, ok := r.Value.(*inventory.Firmware); ok {
		return unpackComponents(firmware)
	}
	if of := partsOf[r.Key.Kind]; of != nil && of.join != nil {
		return of.join(r.Value, from)
	}
	return nil
}

// decodeWhole decodes a stored record with its value.
func (r *Replica) decodeWhole(k persistence.Key, data []byte) (*Stored, error) {
	c, body, err := DecodeRecord(k, data)
	if err != nil {
		return nil, err
	}
	if err := r.fill(c, body, nil); err != nil {
		return nil, err
	}
	c.hash = pairHash(RecordKey(k), data)
	return c, nil
}

// fill decodes a record's value, unless v already holds it, and sets its revisions.
func (r *Replica) fill(c *Stored, body []byte, v any) (err error) {
	if v == nil {
		if v, err = r.Codec.Decode(c.Key, body); err != nil {
			return err
		}
	}
	if head := c.Key.Kind.Info().Head; head != nil {
		c.Key.ID = head(v, c.Rev, c.Created) // shares the string's memory
	}
	c.Value = v
	return nil
}

// Holder implements Store.
func (r *Replica) Holder(uniq string) (persistence.Key, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.x.holder(uniq)
}

// Nodes implements Store.
func (r *Replica) Nodes(after *node.Node, fn func(*node.Node) bool) {
	t := snapshotOf(r, &r.nodeTree, func() *btree.BTreeG[*node.Node] { return r.x.nodes.Clone() })
	if after == nil {
		t.Ascend(fn)
		return
	}
	t.AscendGreaterOrEqual(after, func(n *node.Node) bool {
		return n.Created == after.Created && n.UUID == after.UUID || fn(n)
	})
}

// List implements Store.
func (r *Replica) List(k persistence.Kind, after persistence.Record, fn func(persistence.Record) bool) {
	r.walk(k, after, func(c *Stored) bool { return fn(c.record()) })
}

// walk is List for the records as the index keeps them.
func (r *Replica) walk(k persistence.Kind, after persistence.Record, fn func(*Stored) bool) {
	t := r.treeByAge(k)
	if t == nil {
		return
	}
	marker := &Stored{Key: after.Key, Created: after.Created}
	if after.ID != "" {
		stored, _ := r.Get(after.Key)
		marker.Value = stored.Value
	}
	t.AscendGreaterOrEqual(marker, func(c *Stored) bool {
		return c.Created == after.Created && c.Key.ID == after.ID || fn(c)
	})
}

// treeByAge returns a snapshot of a kind's records in order of creation; nil = the kind is not listed.
func (r *Replica) treeByAge(k persistence.Kind) *btree.BTreeG[*Stored] {
	at := r.ageTrees[k]
	if at == nil {
		return nil
	}
	return snapshotOf(r, at, func() *btree.BTreeG[*Stored] { return r.x.byAge[k].Clone() })
}

// snapshotOf returns the copy of a tree that *at caches, made again when a change has dropped it. Copies are made on
// write: taking one costs nothing, and all lists between two writes share it.
func snapshotOf[T any](r *Replica, at **btree.BTreeG[T], clone func() *btree.BTreeG[T]) *btree.BTreeG[T] {
	r.mu.RLock()
	t := *at
	r.mu.RUnlock()
	if t != nil {
		return t
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if *at == nil {
		*at = clone()
	}
	return *at
}

// Owned implements Store.
func (r *Replica) Owned(k persistence.Kind, node string) []persistence.Record {
	list := r.belongingTo(k, node)
	if len(list) == 0 {
		return nil
	}

	records := make([]persistence.Record, len(list))
	for i, c := range list {
		records[i] = c.record()
	}
	return records
}

func (r *Replica) belongingTo(k persistence.Kind, node string) []*Stored {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.x.owned[owned{k, node}]
}

// NodesWithVIF implements Store.
func (r *Replica) NodesWithVIF(id string) (nodes []string) {
	id = strings.ToLower(id)
	r.mu.RLock()
	defer r.mu.RUnlock()
	r.x.vifs.AscendGreaterOrEqual(vifUse{vif: id}, func(u vifUse) bool {
		if u.vif == id {
			nodes = append(nodes, u.node)
		}
		return u.vif == id
	})
	return nodes
}

// Scan implements Store.
func (r *Replica) Scan(k persistence.Kind, prefix string, fn func(persistence.Record) bool) {
	if k.Info().OnDisk {
		r.ScanFrom(k, prefix, "", fn)
		return
	}
	r.mu.Lock()
	t := r.x.byID[k]
	if t != nil {
		t = t.Clone()
	}
	r.mu.Unlock()
	if t != nil {
		withPrefix(t, prefix, func(c *Stored) bool { return fn(c.record()) })
	}
}

// ScanFrom implements Store.
func (r *Replica) ScanFrom(k persistence.Kind, prefix, from string, fn func(persistence.Record) bool) {
	v, done, err := r.viewOrFail()
	if err != nil {
		return
	}
	defer done()
	first := RecordKey(persistence.Key{Kind: k, ID: max(prefix, from)})
	err = v.Scan(RecordKey(persistence.Key{Kind: k, ID: prefix}), first, func(key []byte, value func() ([]byte, error)) (bool, error) {
		rk, err := ParseRecordKey(key)
		if err != nil {
			return false, err
		}
		data, err := value()
		if err != nil {
			return false, err
		}
		c, err := r.decodeWhole(rk, data)
		if err == nil {
			err = c.join(v)
		}
		if err != nil {
			return false, err
		}
		return fn(c.record()), nil
	})
	if err != nil {
		r.onFail(fmt.Errorf("reading the %s records: %w", k.Info().Name, err))
	}
}

// Len implements Store.
func (r *Replica) Len(k persistence.Kind) int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.x.count[k]
}
