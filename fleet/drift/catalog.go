// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"ferrite/inventory/baseline"
	"ferrite/node"
	"ferrite/persistence"
)

// Bounds of all baselines together, which every conductor keeps in memory and tries on every node.
const (
	maxBaselines = 100
	maxBytes     = 4 << 20
)

// Baselines are stored as settings.
const baselinePrefix = "baseline/"

// stampKey is rewritten by each change. It keeps the bounds exact, and shows by one look whether anything has changed.
var stampKey = setting("baselines")

func setting(id string) persistence.Key {
	return persistence.Key{Kind: persistence.KindSetting, ID: id}
}

// catalog is the baselines at one revision of the stamp.
type catalog struct {
	rev   node.Rev
	set   baseline.Set
	sizes map[string]int // of the records, by name
}

func (w *Watcher) catalog() *catalog {
	stamp, _ := w.store.Get(stampKey)
	if c := w.known.Load(); c != nil && c.rev == stamp.Rev {
		return c
	}
	c := &catalog{rev: stamp.Rev, sizes: map[string]int{}}
	w.store.Scan(persistence.KindSetting, baselinePrefix, func(r persistence.Record) bool {
		data, _ := r.Value.([]byte)
		b := &baseline.Baseline{Name: r.ID[len(baselinePrefix):]}
		if json.Unmarshal(data, b) != nil { // it stays in the list, so that it can be replaced or deleted, and selects no node
			b.Selector = ""
		}
		c.set, c.sizes[b.Name] = append(c.set, baseline.Compile(b)), len(data)
		return true
	})
	w.known.Store(c)
	return c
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
	return w.change(ctx, func(c *catalog) (tx persistence.Tx, _ error) {
		old, size := c.set.Find(b.Name), len(data)-c.sizes[b.Name]
		for _, bytes := range c.sizes {
			size += bytes
		}
		switch {
		case old != nil && old.Digest != b.Digest() && !replace:
			return tx, refuse(node.Exists, "Another baseline is named %s: replace it, or choose another name.", b.Name)
		case old == nil && len(c.set) >= maxBaselines, size > maxBytes:
			return tx, refuse(node.Invalid, "There is room for %d baselines of %d MiB in all: delete some.", maxBaselines, maxBytes>>20)
		}
		return persistence.Tx{Put: []persistence.Put{{Key: setting(baselinePrefix + b.Name), Value: data}}}, nil
	})
}

// Delete removes a baseline. A job that applies it has its own copy.
func (w *Watcher) Delete(ctx context.Context, name string) error {
	return w.change(ctx, func(c *catalog) (persistence.Tx, error) {
		_, err := c.set.Get(name)
		return persistence.Tx{Del: []persistence.Key{setting(baselinePrefix + name)}}, err
	})
}

// change repeats an edit until no other writer comes between, or ctx ends.
func (w *Watcher) change(ctx context.Context, edit func(*catalog) (persistence.Tx, error)) error {
	for ctx.Err() == nil { // a conflict brings the replica up to date
		c := w.catalog()
		tx, err := edit(c)
		if err != nil {
			return err
		}
		tx.If, tx.Put = []persistence.Cond{{Key: stampKey, Rev: c.rev}}, append(tx.Put, persistence.Put{Key: stampKey, Value: []byte("{}")})
		if _, err := w.store.Commit(ctx, tx); !errors.As(err, new(*persistence.Conflict)) {
			return err
		}
	}
	return ctx.Err()
}

func refuse(kind node.Kind, format string, args ...any) error {
	return &node.Error{Op: "baseline", Kind: kind, Text: fmt.Sprintf(format, args...)}
}
