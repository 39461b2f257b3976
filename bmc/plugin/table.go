// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"crypto/sha256"
	"fmt"
)

const mostRows = 1 << 17 // a full table starts over

// key has a fixed size, however long a node's values are.
type key [sha256.Size]byte

func keyOf(values ...string) key { return sha256.Sum256(fmt.Appendf(nil, "%q", values)) }

// table is a bounded map.
type table[V any] map[key]V

func (t *table[V]) put(k key, v V) {
	if *t == nil || len(*t) >= mostRows {
		*t = table[V]{}
	}
	(*t)[k] = v
}
