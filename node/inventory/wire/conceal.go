// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// put marks a field that a route of its own writes.
func (f Field[T]) put() Field[T] { f.ownRoute = true; return f }

func (f *Field[T]) writable() bool { return f.Create || f.Patch || f.ownRoute }

// mayConceal is false if the caller is known to write the field, so that an admin's lists are not searched for secrets.
func (f *Field[T]) mayConceal(v *View) bool { return v.MayWrite != nil || !f.writable() }

// conceals reports whether the caller may not write the field of x, and so does not see its secrets.
func (f *Field[T]) conceals(v *View, x *T) bool {
	return !f.writable() || v.MayWrite != nil && !v.MayWrite(x, f.Name)
}

// appendConcealed appends the field without its secrets. It returns nil if there are none, or if the caller sees them.
func (f *Field[T]) appendConcealed(b []byte, v *View, x *T) []byte {
	switch {
	case f.str != nil:
		text := f.str(x)
		if masked := redact.URLSecrets(text); masked != text && f.conceals(v, x) {
			return AppendString(b, masked)
		}
	case f.forReaders != nil:
		if f.conceals(v, x) {
			return f.forReaders(b, x)
		}
	case f.members != nil:
		if masked, changed := node.Conceal(f.members(x), f.secretKeys); changed && f.conceals(v, x) {
			return AppendValue(b, masked)
		}
	case f.Inner != nil && string(f.Append(nil, v, x)) != "null": // a sensitive rule shows nothing
		if masked, changed := node.Conceal(f.Inner(x), false); changed && f.conceals(v, x) {
			return AppendValue(b, masked)
		}
	}
	return nil
}

// unmask keeps the secrets of old wherever a patch has written their masks into x.
func (f *Field[T]) unmask(x, old *T) error {
	var value any
	var changed bool
	switch {
	case f.str != nil:
		value, changed = node.Unmask(f.str(x), f.str(old))
	case f.Inner != nil:
		value, changed = node.Unmask(f.Inner(x), f.Inner(old))
	}
	if !changed {
		return nil
	}
	return f.Set(x, value)
}
