// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import "ferrite/node"

// A reference to a stored config drive travels in a field of its own. Inside a free-form value it would come back as an object, and a
// user could write one that looks the same.

// detachDrive returns a message or a reply without its reference, and the reference; nil = it has none.
func detachDrive(v any) (any, *node.Large) {
	switch x := v.(type) {
	case node.SetProvision:
		if ref, ok := x.Configdrive.(node.Large); ok {
			x.Configdrive = nil
			return x, &ref
		}
	case node.UpdateNode:
		if want, ref := detachDrive(x.Want); ref != nil {
			x.Want = want.(*node.Node)
			return x, ref
		}
	case *node.Node:
		if x == nil {
			break
		}
		if ref, ok := x.StoredDrive(); ok {
			return x.WithDrive(nil), &ref
		}
	}
	return v, nil
}

// attachDrive is the inverse of detachDrive.
func attachDrive(v any, ref *node.Large) any {
	if ref == nil {
		return v
	}
	switch x := v.(type) {
	case node.SetProvision:
		x.Configdrive = *ref
		return x
	case node.UpdateNode:
		x.Want = attachDrive(x.Want, ref).(*node.Node)
		return x
	case *node.Node:
		if x != nil {
			return x.WithDrive(*ref)
		}
	}
	return v
}

// detachKeptDrive is detachDrive for the changes of a provision request, which may name the old drive beside the request's new one.
func detachKeptDrive(v any) (any, *node.Large) {
	m, _ := v.(node.SetProvision)
	if m.Changes == nil {
		return v, nil
	}

	changes, ref := detachDrive(m.Changes.Reduced())
	m.Changes = new(changes.(node.UpdateNode))
	return m, ref
}

// attachKeptDrive is the inverse of detachKeptDrive.
func attachKeptDrive(v any, ref *node.Large) any {
	m, _ := v.(node.SetProvision)
	if m.Changes == nil {
		return v
	}

	m.Changes = new(attachDrive(*m.Changes, ref).(node.UpdateNode))
	return m
}
