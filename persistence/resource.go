// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import "ferrite/node"

// Reader reads records of all kinds.
type Reader interface {
	Get(k Key) (Record, bool)
	List(k Kind, after Record, fn func(Record) bool)
	Owned(k Kind, node string) []Record
}

// One is a resource by its UUID.
func One[T any](r Reader, uuid string) (*T, bool) {
	rec, _ := r.Get(Key{KindOf[T](), uuid})
	x, ok := rec.Value.(*T)
	return x, ok
}

// Each calls fn for every resource of a type in order of creation, starting after the one with that creation revision and UUID (zero = from
// the start), until fn returns false. It walks one consistent point in time.
func Each[T any](r Reader, created node.Rev, uuid string, fn func(*T) bool) {
	k := KindOf[T]()
	r.List(k, Record{Key: Key{k, uuid}, Created: created}, func(rec Record) bool { return fn(rec.Value.(*T)) })
}

// Of returns the resources of a type that belong to a node, in order of creation.
func Of[T any](r Reader, node string) []*T {
	recs := r.Owned(KindOf[T](), node)
	out := make([]*T, len(recs))
	for i, rec := range recs {
		out[i] = rec.Value.(*T)
	}
	return out
}
