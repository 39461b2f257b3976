// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import "ferrite/node"

// Change is a request about a thing that no node owns, for those who carry it out whatever the thing is.
type Change interface {
	node.Msg
	// UUID is that of the thing, Kind a nil pointer of its type.
	UUID() string
	Kind() any
	// Step, Refusal and Stored are those of its Resource.
	Step(env node.Env, at Around, old any) (Outcome, error)
	Refusal(op, key string) *node.Error
	Stored(x any, rev node.Rev) any
}

// Outcome is a Decision without its type.
type Outcome struct {
	Next    any // only to be read when there was no error
	Unique  []string
	Delete  bool
	Ports   []*Port
	Notices []node.Notice
}

// Change is a Create, Update or Delete without its type.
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
