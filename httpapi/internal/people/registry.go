// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package people

import (
	"context"
	"encoding/json"
	"errors"
	"sync"

	"ferrite/httpapi/internal/apitoken"
	"ferrite/node"
	"ferrite/persistence"
)

// Registry reads and changes the records.
type Registry struct {
	store   apitoken.Store
	lineage func() apitoken.Lineage
	decoded sync.Map // by persistence.Key: *entry
	late    lateSignIns
}

// entry is a record as it was decoded.
type entry struct {
	rev   node.Rev
	value any
}

// NewRegistry returns the registry in a store. It reads nothing yet.
func NewRegistry(store apitoken.Store, lineage func() apitoken.Lineage) *Registry {
	return &Registry{store: store, lineage: lineage}
}

// read returns a record and its revision, or nil and 0. The caller must not change the record.
func read[T any](r *Registry, key persistence.Key) (*T, node.Rev) {
	stored, ok := r.store.Get(key)
	if !ok {
		return nil, 0
	}
	return decode[T](r, stored), stored.Rev
}

func decode[T any](r *Registry, stored persistence.Record) *T {
	if known, ok := r.decoded.Load(stored.Key); ok && known.(*entry).rev == stored.Rev {
		return known.(*entry).value.(*T)
	}
	value := new(T)
	text, _ := stored.Value.([]byte)
	_ = json.Unmarshal(text, value) // the store has verified the bytes
	r.decoded.Store(stored.Key, &entry{stored.Rev, value})
	return value
}

// errTooLarge says that a record would exceed its bound.
var errTooLarge = errors.New("the record would be too large")

// update commits what next makes of a record, and asks it again after a conflict. next gets nil if there is no record, and returns
// nil to change nothing.
func update[T any](ctx context.Context, r *Registry, key persistence.Key, maxBytes int, next func(old *T) (*T, error)) error {
	for {
		old, rev := read[T](r, key)
		value, err := next(old)
		if value == nil || err != nil {
			return err
		}
		text, _ := json.Marshal(value) // its times are bounded, and the rest always encodes
		if len(text) > maxBytes {
			return errTooLarge
		}
		_, err = r.store.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: key, Rev: rev}}, Put: []persistence.Put{{Key: key, Value: text}}})
		if !errors.As(err, new(*persistence.Conflict)) || ctx.Err() != nil { // a conflict brings the replica up to date
			return err
		}
	}
}
