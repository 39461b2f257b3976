// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fact

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync/atomic"

	"ferrite/node"
	"ferrite/persistence"
)

// One is a single record that holds a T.
type One[T any] struct {
	Store    Store
	Key      persistence.Key
	MaxBytes int  // 0 = what a log entry takes
	Strict   bool // Update does not replace a value that it cannot decode

	last atomic.Pointer[decoded[T]]
}

type decoded[T any] struct {
	rev   node.Rev
	value *T
}

// Decode returns a copy of the value of a record, which may be missing. With an error, it has what could be read.
func Decode[T any](r persistence.Record) (*T, error) {
	value := new(T)
	if text, exists := r.Value.([]byte); exists {
		if err := json.Unmarshal(text, value); err != nil {
			return value, fmt.Errorf("the stored %s %q cannot be read: %w", r.Kind.Info().Name, r.ID, err)
		}
	}
	return value, nil
}

// shared decodes each revision once.
func (f *One[T]) shared(r persistence.Record) *T {
	if known := f.last.Load(); known != nil && known.rev == r.Rev {
		return known.value
	}

	value, err := Decode[T](r)
	if err != nil {
		slog.Warn("a stored value counts only in part; check that all conductors run the same release", "error", err)
	}
	f.last.Store(&decoded[T]{r.Rev, value})
	return value
}

// Get returns the value in the local replica, or a zero one. The caller must not change it.
func (f *One[T]) Get() (value *T, found bool) {
	r, found := f.Store.Get(f.Key)
	return f.shared(r), found
}

// Update lets change edit a copy of the value, and commits that if asked to. After a conflict it calls change again.
func (f *One[T]) Update(ctx context.Context, change func(value *T, found bool) (write bool, _ error)) error {
	return Commit(ctx, f.Store, func() (tx persistence.Tx, _ error) {
		r, found := f.Store.Get(f.Key)
		value, err := Decode[T](r)
		if err != nil && f.Strict {
			return tx, err
		}
		if err != nil {
			f.shared(r) // logs it once
		}

		if write, err := change(value, found); !write || err != nil {
			return tx, err
		}
		err = Put(&tx, f.Key, r.Rev, value)
		if f.MaxBytes > 0 && len(tx.Put[0].Value.([]byte)) > f.MaxBytes {
			return tx, ErrTooLarge
		}
		return tx, err
	})
}
