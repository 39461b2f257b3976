// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"iter"
	"slices"
)

// keyTable maps hashes to the numbers of the nodes that have them. A large fleet has millions of keys, nearly all with
// one holder, so these take eight bytes and no pointer. Hashes collide: callers check what they find.
type keyTable struct {
	first map[uint32]uint32
	more  map[uint32][]uint32
}

// replace gives a holder other keys.
func (t *keyTable) replace(holder uint32, before, now []uint32) {
	if slices.Equal(before, now) {
		return
	}
	for _, key := range before {
		t.remove(key, holder)
	}
	for _, key := range now {
		if _, taken := t.first[key]; taken {
			t.more[key] = append(t.more[key], holder)
		} else {
			t.first[key] = holder
		}
	}
}

func (t *keyTable) remove(key, holder uint32) {
	more := t.more[key]
	if len(more) == 0 {
		delete(t.first, key)
		return
	}

	last := len(more) - 1
	if at := slices.Index(more, holder); at >= 0 {
		more[at] = more[last]
	} else {
		t.first[key] = more[last]
	}
	t.more[key] = more[:last]
	if last == 0 {
		delete(t.more, key)
	}
}

func (t *keyTable) holders(key uint32) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		first, found := t.first[key]
		if found && yield(first) {
			slices.Values(t.more[key])(yield)
		}
	}
}
