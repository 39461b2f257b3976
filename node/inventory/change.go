// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import "ferrite/node"

// Change is a type-erased request about a resource, so that one code path can execute it for every kind.
type Change interface {
	node.Msg
	// UUID returns the resource's UUID, and Kind a nil pointer of its type.
	UUID() string
	Kind() any
	// Step, Refusal and Stored delegate to its Resource.
	Step(env node.Env, at Around, old any) (Outcome, error)
	Refusal(op, key string) *node.Error
	Stored(x any, rev node.Rev) any
}

// Outcome is a type-erased Decision.
type Outcome struct {
	Next    any // only to be read when there was no error
	Unique  []string
	Delete  bool
	Ports   []*Port
	Notices []node.Notice
}

// Change wraps a Create, Update or Delete as a type-erased request.
func (k *Resource[T]) Change(m node.Msg) Change { return untyped[T]{m, k} }

type untyped[T any] struct {
	node.Msg
	rules *Resource[T]
}

func (c untyped[T]) UUID() string { return c.rules.About(c.Msg) }

func (c untyped[T]) Kind() any { return (*T)(nil) }

func (c untyped[T]) Step(env node.Env, at Around, old any) (Outcome, error) {
	x, _ := old.(*T)
	d, err := c.rules.Step(env, at, x, c.Msg)
	return Outcome{d.Next, d.Unique, d.Delete, d.Ports, d.Notices}, err
}

func (c untyped[T]) Refusal(op, key string) *node.Error { return c.rules.Refusal(op, key) }

func (c untyped[T]) Stored(x any, rev node.Rev) any { return c.rules.Stored(x.(*T), rev) }
