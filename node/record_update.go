// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Patchable are the fields that PATCH may touch.
var Patchable = FieldsOf[Node]()

// Reduced returns the request without the fields of Want that it does not change. No version of an owner reads these.
func (m UpdateNode) Reduced() UpdateNode {
	if m.Want == nil {
		return m
	}
	want := &Node{UUID: m.Want.UUID}
	for _, f := range m.Changed {
		if !Patchable.Copy(want, m.Want, f) {
			want.Interfaces = m.Want.Interfaces
		}
	}
	m.Want = want
	return m
}

// MaxTraits is how many traits a node may have.
const MaxTraits = 50
