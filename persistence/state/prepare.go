// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"errors"
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/persistence"
)

// Prepare validates a transaction and turns it into an entry, before anything reaches the log.
func (c *Codec) Prepare(tx persistence.Tx) (*Entry, error) {
	return c.prepare(tx, func(string) (*node.Node, bool) { return nil, false })
}

// prepare is Prepare for a caller that knows the stored nodes.
func (c *Codec) prepare(tx persistence.Tx, stored func(uuid string) (*node.Node, bool)) (*Entry, error) {
	e := &Entry{Conds: tx.If, Dels: tx.Del, prefix: tx.DelPrefix, events: tx.Events, reserve: tx.Reserve}
	changes := len(tx.Put) + len(tx.Del) + len(tx.DelPrefix)
	switch {
	case changes > 0 && len(tx.If) == 0:
		return nil, persistence.ErrNoCondition
	case changes+len(tx.If)+len(tx.Events) == 0:
		return nil, errors.New("the transaction is empty")
	case changes+len(tx.If)+len(tx.Events) > maxParts:
		return nil, tooMany(changes + len(tx.If) + len(tx.Events))
	}
	if err := distinct(tx); err != nil {
		return nil, err
	}
	e.Puts = slices.Grow(e.Puts, len(tx.Put))
	size := 0
	for _, p := range tx.Put {
		if len(p.Uniq) > 0 && p.Kind.Info().OnDisk {
			return nil, fmt.Errorf("record %d/%s: a record of this kind cannot hold unique keys", p.Kind, p.ID)
		}
		data, err := c.Encode(p.Key, p.Value)
		if err != nil {
			return nil, err
		}
		if size += len(data); size > e.limit() {
			return nil, tooBig(size, append(e.Puts, EntryPut{Key: p.Key, Data: data}))
		}
		var before *node.Node
		if p.Kind == persistence.KindNode {
			before, _ = stored(p.ID)
		}
		value, err := c.readBack(p, data, before)
		if err != nil {
			return nil, unreadable(err)
		}
		e.Puts = append(e.Puts, EntryPut{Key: p.Key, uniq: p.Uniq, Data: data, value: value})
	}
	if n := e.parts(); n > maxParts {
		return nil, tooMany(n)
	}
	return e, nil
}

// unreadable refuses an entry that would stop every member that applies it.
func unreadable(err error) error {
	return fmt.Errorf("%w: %w", persistence.ErrUnreadable, err)
}

// Remember keeps an entry's decoded values until its outcome is known.
func (r *Replica) Remember(e *Entry, done func(node.Rev, error)) func(node.Rev, error) {
	r.proposed.Store(e.id, e)
	return func(rev node.Rev, err error) {
		r.Discard(e)
		done(rev, err)
	}
}

// Discard drops the cached values of an entry that never reached the log.
func (r *Replica) Discard(e *Entry) { r.proposed.Delete(e.id) }

// Waiting counts the entries that were proposed here and have no outcome yet.
func (r *Replica) Waiting() (n int) {
	r.proposed.Range(func(any, any) bool { n++; return true })
	return n
}

// Read decodes an entry whole before it is proposed, as applying it will.
func (c *Codec) Read(data []byte) (*Entry, error) {
	e, err := DecodeEntry(data)
	if err != nil {
		return nil, unreadable(err)
	}
	for i, p := range e.Puts {
		if e.Puts[i].value, err = c.Decode(p.Key, p.Data); err != nil {
			return nil, unreadable(err)
		}
	}
	return e, nil
}

const uuidLen = 36

// distinct refuses a transaction that names a record twice, or one without kind or id.
func distinct(tx persistence.Tx) error {
	seen := make(map[persistence.Key]bool, len(tx.Put)+len(tx.Del))
	add := func(k persistence.Key) error {
		if !k.Kind.Known() || k.ID == "" {
			return fmt.Errorf("record %d/%q: no such kind, or no id", k.Kind, k.ID)
		}
		if len(k.ID) > maxID {
			return fmt.Errorf("record %d/%.40q: its id has %d bytes, wanted %d at most", k.Kind, k.ID, len(k.ID), maxID)
		}
		if seen[k] {
			return fmt.Errorf("record %d/%s: the transaction names it twice", k.Kind, k.ID)
		}
		seen[k] = true
		return nil
	}
	for _, p := range tx.Put {
		if err := add(p.Key); err != nil {
			return err
		}
	}
	for _, k := range tx.Del {
		if err := add(k); err != nil {
			return err
		}
	}
	for _, k := range tx.DelPrefix {
		if !k.Kind.Known() || k.ID == "" {
			return fmt.Errorf("prefix %d/%q: no such kind, or no prefix", k.Kind, k.ID)
		}
		if k.Kind.Info().OnDisk && partsOf[k.Kind] != nil && len(k.ID) < uuidLen {
			return fmt.Errorf("prefix %d/%q: records with large values are deleted one node at a time", k.Kind, k.ID)
		}
	}
	return nil
}

// NotWritten says that nothing reached the log before the caller gave up.
func NotWritten(cause error) error { return fmt.Errorf("%w: %w", persistence.ErrNoQuorum, cause) }
