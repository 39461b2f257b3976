// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// ask sends m to a node's actor and returns its reply as a T.
func ask[T any](r *request, id string, m node.Msg) (T, error) {
	reply, err := r.do(id, m)
	t, ok := reply.(T)
	if err == nil && !ok {
		err = refuse(node.Internal, "%T was answered with %T, wanted %T", m, reply, t)
	}
	return t, err
}

// patchTries bounds the attempts of a PATCH when the resource changes between read and write.
const patchTries = 5

// firstPatchPause bounds the random pause before the second try. It triples with each try, so the pauses add up to 2 s at most.
const firstPatchPause = 50 * time.Millisecond

// patchQueueWait bounds the wait for a turn, so that the timeouts of requests to an unreachable owner do not add up.
const patchQueueWait = 2 * time.Second

// patched runs attempt, a read-modify-write, and retries it after a concurrent write. The requests for one path take turns: side by side
// they would all read the same version, and all but one would have to try again. The queue only saves that work: the owner's version
// check is what keeps writes apart.
func patched[T any](r *request, attempt func() (T, error)) (T, error) {
	leave, waited := r.s.patches.Enter(string(r.ctx.Path()), patchQueueWait)
	defer leave()
	if waited {
		if err := r.s.fresh(r); err != nil {
			return *new(T), err
		}
	}
	for try, pause := 1, firstPatchPause; ; try, pause = try+1, 3*pause {
		done, err := attempt()
		var stale *node.Error
		if !errors.As(err, &stale) || stale.Kind != node.Stale || try == patchTries {
			return done, err
		}
		time.Sleep(pause - rand.N(pause*9/10)) // jitter keeps competing writers apart
		if err := r.s.fresh(r); err != nil {
			return done, err
		}
	}
}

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
	return k.carry(r, r.route.rule, x, inventory.Update[T]{Want: &want, Changed: append(done.Changed, implied...)})
}
