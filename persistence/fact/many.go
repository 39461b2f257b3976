// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fact

import (
	"context"
	"iter"
	"sync"

	"ferrite/persistence"
)

// MaxBatch is the most records that Sweep changes in one entry.
const MaxBatch = 100

// Many is the records below a prefix, each of which holds a T.
type Many[T any] struct {
	Store    Scanner
	Row      Row
	MaxBytes int // of a value that Update writes; 0 = what a log entry takes

	known sync.Map // by name: *One[T]; Sweep forgets those that are deleted
}

func (f *Many[T]) shared(r persistence.Record) *T {
	name := r.ID[len(f.Row.id):]
	one, ok := f.known.Load(name)
	if !ok {
		one, _ = f.known.LoadOrStore(name, &One[T]{})
	}
	return one.(*One[T]).shared(r)
}

// Find returns a value in the local replica, or nil. The caller must not change it.
func (f *Many[T]) Find(name string) *T {
	if r, found := f.Store.Get(f.Row.KeyOf(name)); found {
		return f.shared(r)
	}
	return nil
}

// All yields the values in the order of their names. The caller must not change them.
func (f *Many[T]) All() iter.Seq2[string, *T] {
	return func(yield func(string, *T) bool) {
		f.Row.Records(f.Store)(func(name string, r persistence.Record) bool { return yield(name, f.shared(r)) })
	}
}

// List returns the values that All yields.
func (f *Many[T]) List() (all []*T) {
	for _, value := range f.All() {
		all = append(all, value)
	}
	return all
}

// Update is [One.Update] for one of the records.
func (f *Many[T]) Update(ctx context.Context, name string, change func(value *T, found bool) (write bool, _ error)) error {
	one := One[T]{Store: f.Store, Key: f.Row.KeyOf(name), MaxBytes: f.MaxBytes}
	return one.Update(ctx, change)
}

// Verdict is what Sweep does with one record.
type Verdict int

// The verdicts.
const (
	Keep Verdict = iota
	Write
	Remove
)

// Sweep commits what decide makes of a shallow copy of each value. After a conflict it asks again about those that are left.
func (f *Many[T]) Sweep(ctx context.Context, decide func(name string, value *T) Verdict) error {
	for name := range f.known.Range {
		if f.Find(name.(string)) == nil {
			f.known.Delete(name)
		}
	}

	for from, next := "", ""; ; from = next {
		err := Commit(ctx, f.Store, func() (tx persistence.Tx, err error) {
			next, err = f.fill(&tx, from, decide)
			return tx, err
		})
		if err != nil || next == "" {
			return err
		}
	}
}

// fill adds the changes of the records from a name on, and returns the first name for which it had no room; "" = none.
func (f *Many[T]) fill(tx *persistence.Tx, from string, decide func(string, *T) Verdict) (next string, err error) {
	for name, r := range f.Row.Records(f.Store) {
		if err != nil || len(tx.If) == MaxBatch {
			return name, err
		}
		if name < from {
			continue
		}

		value := *f.shared(r)
		switch decide(name, &value) {
		case Keep:
		case Write:
			err = Put(tx, r.Key, r.Rev, &value)
		case Remove:
			Delete(tx, r)
		}
	}
	return "", err
}
