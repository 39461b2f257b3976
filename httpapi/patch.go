// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"math/rand/v2"
	"time"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// ask hands m to the actor of a node and takes its reply, which is a T.
func ask[T any](r *request, id string, m node.Msg) (T, error) {
	reply, err := r.do(id, m)
	t, ok := reply.(T)
	if err == nil && !ok {
		err = refuse(node.Internal, "%T was answered with %T, wanted %T", m, reply, t)
	}
	return t, err
}

// patchTries is how often a PATCH is applied again when the thing changed between reading and writing.
const patchTries = 5

// firstPatchPause bounds the random pause before the second try. It triples with each try, so the pauses add up to 2 s at most.
const firstPatchPause = 50 * time.Millisecond

// patched makes a PATCH: attempt reads, changes and writes, and does so again if somebody else wrote meanwhile.
func patched[T any](r *request, attempt func() (T, error)) (T, error) {
	leave, waited := r.s.patches.enter(string(r.ctx.Path()))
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
		time.Sleep(pause - rand.N(pause*9/10)) //nolint:gosec // jitter keeps competing writers apart
		if err := r.s.fresh(r); err != nil {
			return done, err
		}
	}
}

// chosen are the fields of a thing that are shown: those that the query names, or all.
func chosen[T any](t *wire.Table[T], names []string, minor int) ([]*wire.Field[T], error) {
	if names == nil {
		return t.Detail(minor), nil
	}
	return t.Select(names, minor)
}
