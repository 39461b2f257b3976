// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
)

// change is PATCH of a resource.
func (k *resource[T]) change(r *request) error {
	ops, err := k.table.ParsePatch(r.ctx.PostBody(), r.minor())
	if err != nil {
		return err
	}
	done, err := patched(r, func() (*T, error) {
		x, err := k.one(r, r.param(0))
		if err != nil {
			return nil, err
		}
		if err := r.checkPatchBase(k.version(x).Version); err != nil {
			return nil, err
		}
		return k.apply(r, x, ops)
	})
	if err != nil {
		return err
	}
	k.answer(r, http.StatusOK, done, k.table.Detail(r.minor()))
	return nil
}

// apply carries out the operations of a PATCH on x.
func (k *resource[T]) apply(r *request, x *T, ops []wire.Op) (*T, error) {
	if k.patch != nil {
		if err := k.patch(ops); err != nil {
			return nil, err
		}
	}
	want := *x
	done, err := k.table.Patch(&want, ops)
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
	return k.carry(r, x, inventory.Update[T]{Want: &want, Changed: append(done.Changed, implied...)})
}
