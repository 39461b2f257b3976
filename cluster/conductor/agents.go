// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// macs are the addresses of a node's ports.
func (c *core) macs(uuid string) []string {
	var out []string
	for _, p := range persistence.Of[inventory.Port](&c.lateStore, uuid) {
		if p.Identifying() {
			out = append(out, p.Address)
		}
	}
	return out
}
