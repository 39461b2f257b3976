// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/node"
	"ferrite/node/inventory"
)

// reserve holds room for a change of a resource.
func (k *resource[T]) reserve(r *request, old *T, m node.Msg) (release func(), err error) {
	n, _ := r.s.cfg.Store.Node(nodeUUIDOf(old))
	return r.caller().Reserve(n, func() int {
		switch m := m.(type) {
		case inventory.Create[T]:
			return quota.Growth(nil, m.New)
		case inventory.Update[T]:
			return quota.Growth(old, m.Want)
		default:
			return 0
		}
	})
}
