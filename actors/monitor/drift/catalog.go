// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"ferrite/node"
	"ferrite/node/inventory/baseline"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// Bounds of all baselines together, which every conductor keeps in memory and tries on every node.
const (
	maxBaselines = 100
	maxBytes     = 4 << 20
	maxNames     = 1_000_000 // that their host ranges stand for
)

// stampKey is rewritten by each change. It keeps the bounds exact, and shows by one look whether anything has changed.
var stampKey = fact.BaselineStamp.Key()

// catalog is the baselines at one revision of the stamp.
type catalog struct {
	rev     node.Rev
	set     baseline.Set
	entries map[string]entry // by name
}

// entry is a baseline with the record that it was compiled from.
type entry struct {
	*baseline.Compiled
	record []byte
}

// catalog compiles only the baselines that have changed since the last catalog, because a selector may expand to 100,000 names.
func (w *Watcher) catalog() *catalog {
	stamp, _ := w.store.Get(stampKey)
	if c := w.known.Load(); c != nil && c.rev == stamp.Rev {
		return c
	}
	w.compiling.Lock()
	defer w.compiling.Unlock()
	stamp, _ = w.store.Get(stampKey)
	last := w.known.Load()
	if last == nil {
		last = &catalog{}
	} else if last.rev == stamp.Rev {
		return last
	}
	c := &catalog{rev: stamp.Rev, entries: map[string]entry{}}
	for name, r := range fact.Baselines.Records(w.store) {
		record, _ := r.Value.([]byte)
		e, known := last.entries[name]
		if !known || !bytes.Equal(e.record, record) {
			e = compile(name, record)
		}
		c.set, c.entries[name] = append(c.set, e.Compiled), e
	}
	w.known.Store(c)
	return c
}

func compile(name string, record []byte) entry {
	b := &baseline.Baseline{Name: name}
	if json.Unmarshal(record, b) != nil { // it stays in the list, so that it can be replaced or deleted, and selects no node
		b.Selector = ""
	}
	return entry{baseline.Compile(b), bytes.Clone(record)}
}

// checkRoom refuses a baseline that would take all of them past a bound. Earlier releases did not count the names, so a baseline that
// adds none always fits that bound.
func (c *catalog) checkRoom(added entry) error {
	old, replaces := c.entries[added.Name]
	size, names := len(added.record), added.Expanded()
	for name, e := range c.entries {
		if name != added.Name {
			size += len(e.record)
			names += e.Expanded()
		}
	}
	namesBefore := 0
	if replaces {
		namesBefore = old.Expanded()
	}
	switch {
	case !replaces && len(c.set) >= maxBaselines, size > maxBytes:
		return refuse(node.Invalid, "There is room for %d baselines of %d MiB in all: delete some.", maxBaselines, maxBytes>>20)
	case names > maxNames && added.Expanded() > namesBefore:
		return refuse(node.Invalid, "The host ranges of all baselines would stand for %d names, and there is room for %d: use wildcards like r07* or field terms.", names, maxNames)
	}
	return nil
}

// Set returns the baselines in the local replica.
func (w *Watcher) Set() baseline.Set { return w.catalog().set }

// ChangedAt returns the revision of the last change to any baseline.
func (w *Watcher) ChangedAt() node.Rev { return w.catalog().rev }

// Put stores a baseline. Storing the same one again succeeds, so that a request with an unknown outcome can be repeated.
func (w *Watcher) Put(ctx context.Context, b *baseline.Baseline, replace bool) error {
	if err := b.Check(); err != nil {
		return refuse(node.Invalid, "Invalid baseline: %s.", err)
	}
	data, err := json.Marshal(b)
	if err != nil {
		return err
	}
	added := entry{baseline.Compile(b), data}
	return w.change(ctx, func(c *catalog) (tx persistence.Tx, _ error) {
		if old := c.set.Find(b.Name); old != nil && old.Digest != added.Digest && !replace {
			return tx, refuse(node.Exists, "Another baseline is named %s: replace it, or choose another name.", b.Name)
		}
		return persistence.Tx{Put: []persistence.Put{{Key: fact.Baselines.KeyOf(b.Name), Value: data}}}, c.checkRoom(added)
	})
}

// Delete removes a baseline. A job that applies it has its own copy.
func (w *Watcher) Delete(ctx context.Context, name string) error {
	return w.change(ctx, func(c *catalog) (persistence.Tx, error) {
		_, err := c.set.Get(name)
		return persistence.Tx{Del: []persistence.Key{fact.Baselines.KeyOf(name)}}, err
	})
}

// change repeats an edit until no other writer comes between, or ctx ends.
func (w *Watcher) change(ctx context.Context, edit func(*catalog) (persistence.Tx, error)) error {
	return fact.Commit(ctx, w.store, func() (persistence.Tx, error) {
		c := w.catalog()
		tx, err := edit(c)
		if err == nil {
			err = fact.Put(&tx, stampKey, c.rev, struct{}{})
		}
		return tx, err
	})
}

func refuse(kind node.Kind, format string, args ...any) error {
	return &node.Error{Op: "baseline", Kind: kind, Text: fmt.Sprintf(format, args...)}
}
