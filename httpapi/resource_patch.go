// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/internal/ops"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// chosen returns the fields to show: those that the query names, or all.
func chosen[T any](t *wire.Table[T], names []string, minor int) ([]*wire.Field[T], error) {
	if names == nil {
		return t.Detail(minor), nil
	}
	return t.Select(names, minor)
}

// pick finds the item that the path names, and the fields of it that the query asks for; ?fields= needs the minor since.
func pick[T any](r *request, t *wire.Table[T], since int, find func(ident string) (*T, error)) (*T, []*wire.Field[T], error) {
	names, err := r.fields(since)
	if err != nil {
		return nil, nil, err
	}
	x, err := find(r.param(0))
	if err != nil {
		return nil, nil, err
	}
	fields, err := chosen(t, names, r.minor())
	return x, fields, err
}

// change is PATCH of a resource.
func (k *resource[T]) change(r *request) error {
	changes, err := k.table.ParsePatch(r.ctx.PostBody(), r.minor())
	if err != nil {
		return err
	}
	done, err := ops.Patched(r.caller(), string(r.ctx.Path()), func() (*T, error) {
		x, err := k.one(r, r.param(0))
		if err != nil {
			return nil, err
		}
		if err := r.precondition.Check("PATCH", k.version(x).Version); err != nil {
			return nil, err
		}
		return k.apply(r, x, changes)
	})
	if err != nil {
		return err
	}
	k.answer(r, http.StatusOK, done, k.table.Detail(r.minor()))
	return nil
}

// apply carries out the operations of a PATCH on x.
func (k *resource[T]) apply(r *request, x *T, changes []wire.Op) (*T, error) {
	if k.patch != nil {
		if err := k.patch(changes); err != nil {
			return nil, err
		}
	}
	want := *x
	done, err := k.table.Patch(&want, changes)
	if err == nil {
		err = resolve(r, k.table, &want)
	}
	if err == nil && k.check != nil {
		err = k.check(r, nil, &want)
	}
	var implied []string
	if err == nil && k.settle != nil {
		implied, err = k.settle(r, x, &want)
	}
	if err != nil {
		return nil, err
	}
	return k.carry(r, r.route.rule, x, inventory.Update[T]{Want: &want, Changed: append(done.Changed, implied...)})
}
