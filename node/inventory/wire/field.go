// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/text/jsontext"
	"ferrite/node"
)

// Field is one field of a resource: what it is called, since when it exists, and what may be done with it.
type Field[T any] struct {
	Name   string
	Since  int    // minimum minor: older requests neither see nor may name it
	Type   string // for docs/reference/fields.md
	Short  bool   // in the short list
	Create bool   // POST accepts it
	Patch  bool   // PATCH accepts it as a path
	Links  bool   // links of sub-resources: in whole views only, not to be asked for by ?fields=
	Hidden bool   // accepted in requests, never shown

	Volatile bool // it changes without the record's revision

	setSince int // minimum minor to set it as a whole, if that is later than Since

	members func(x *T) map[string]any // of an object; unlike Inner, it allocates nothing for an empty one
	str     func(x *T) string         // of a text

	forReaders func(b []byte, x *T) []byte // replaces Append for callers who may not write the field
	secretKeys bool                        // the values of an object's secret keys are masked
	ownRoute   bool                        // a route of its own writes it

	// Append appends the value as JSON.
	Append func(b []byte, v *View, x *T) []byte
	// Set stores a JSON value in x. nil, for null or a removed field, sets the default.
	Set func(x *T, val any) error
	// Inner is the present value of an object or a list, for PATCH paths that lead into it; nil = it has no members.
	Inner func(x *T) any
	// Refers is set on a field that names another resource.
	Refers *Reference[T]
	// Compare orders by this field, nulls first; nil = not sortable.
	Compare func(a, b *T) int
}

// Reference is a field that names another resource. It is resolved to a UUID before it is stored.
type Reference[T any] struct {
	To Target
	At func(x *T) *string
}

// Target is the kind of a referenced resource, as error texts call it.
type Target string

// Reference targets. Nodes may also be referenced by name.
const (
	ToNode      Target = "Node"
	ToChassis   Target = "Chassis"
	ToPortgroup Target = "Portgroup"
)

// reference is a string field that names another resource.
func reference[T any](to Target, name string, limit int, at func(*T) *string) Field[T] {
	return text(name, limit, at).refers(to, at)
}

// refers marks a field as a reference to another resource.
func (f Field[T]) refers(to Target, at func(*T) *string) Field[T] {
	f.Refers = &Reference[T]{to, at}
	return f
}

// View is what encoders need to know of the request. Reset fills it.
type View struct {
	Minor int
	// Conductor returns the conductor that manages a node, "" = none. A nil func means none for every node.
	Conductor func(n *node.Node) string
	// Confirmed returns when a node's power state was last confirmed by its BMC, zero = not yet; nil = never.
	Confirmed func(uuid string) time.Time
	// Health returns a node's last sensor health, nil = none. A nil func means none for every node.
	Health func(uuid string) *node.Health
	// Redact returns the JSON to show instead of a field of x, "" = the value. If it is set, the encoded form is for one
	// caller and must not be shared.
	Redact func(x any, field string) string
	// MayWrite reports whether the caller may write a field of x, and so sees the logins and signatures of its URLs; nil = every field.
	MayWrite func(x any, field string) bool

	base []byte // escaped for JSON
}

// Reset sets the microversion and link base ("http://host:6385") of a new or reused view. It keeps Conductor, Confirmed and Health.
func (v *View) Reset(minor int, base string) {
	v.Minor, v.base = minor, jsontext.AppendEscaped(v.base[:0], base)
}

// since says that the field exists from 1.minor on.
func (f Field[T]) since(minor int) Field[T] { f.Since = minor; return f }

// short puts it into the short list.
func (f Field[T]) short() Field[T] { f.Short = true; return f }

// editable lets POST and PATCH write it.
func (f Field[T]) editable() Field[T] { f.Create, f.Patch = true, true; return f }

// creatable lets POST write it.
func (f Field[T]) creatable() Field[T] { f.Create = true; return f }

// patchable lets PATCH write it.
func (f Field[T]) patchable() Field[T] { f.Patch = true; return f }

// unsorted removes it from the sort keys.
func (f Field[T]) unsorted() Field[T] { f.Compare = nil; return f }

// check validates a value with ok before it is set; nil is not validated.
func (f Field[T]) check(ok func(val any) error) Field[T] {
	set := f.Set
	f.Set = func(x *T, val any) error {
		if val != nil {
			if err := ok(val); err != nil {
				return err
			}
		}
		return set(x, val)
	}
	return f
}

// caseless lowercases text on input, so that comparisons before it is stored already see the stored spelling.
func (f Field[T]) caseless(p func(*T) *string) Field[T] {
	set := f.Set
	f.Set = func(x *T, val any) error {
		err := set(x, val)
		if err == nil {
			*p(x) = strings.ToLower(*p(x))
		}
		return err
	}
	return f
}

// Field constructors for one resource: p points at the Go field behind the wire field.

// text is a nullable string of at most limit bytes (0 = no limit); "" is null.
func text[T any, S ~string](name string, limit int, p func(*T) *S) Field[T] {
	return Field[T]{
		Name: name, Type: "string or null", str: func(x *T) string { return string(*p(x)) },
		Append:  func(b []byte, _ *View, x *T) []byte { return appendNullable(b, *p(x)) },
		Compare: func(a, c *T) int { return cmp.Compare(*p(a), *p(c)) },
		Set: func(x *T, val any) error {
			s, err := parseString(name, val, limit)
			if err == nil {
				*p(x) = S(s)
			}
			return err
		},
	}
}

// plain is a string that is never null.
func plain[T any](name string, limit int, p func(*T) *string) Field[T] {
	f := text(name, limit, p)
	f.Type = "string"
	f.Append = func(b []byte, _ *View, x *T) []byte { return AppendString(b, *p(x)) }
	return f
}

// integer is an int field that also accepts quoted digits.
func integer[T any](name string, p func(*T) *int) Field[T] {
	return Field[T]{
		Name: name, Type: "int",
		Append:  func(b []byte, _ *View, x *T) []byte { return strconv.AppendInt(b, int64(*p(x)), 10) },
		Compare: func(a, c *T) int { return cmp.Compare(*p(a), *p(c)) },
		Set: func(x *T, val any) error {
			n, err := strconv.ParseInt(Shown(val), 10, 32)
			if val == nil {
				n, err = 0, nil
			}
			if err != nil {
				return fmt.Errorf("%s: wanted a whole number of 32 bits, found %s", name, Shown(val))
			}
			*p(x) = int(n)
			return nil
		},
	}
}

// boolean is a bool; missing is the default.
func boolean[T any](name string, missing bool, p func(*T) *bool) Field[T] {
	return Field[T]{
		Name: name, Type: "bool",
		Append:  func(b []byte, _ *View, x *T) []byte { return appendBool(b, *p(x)) },
		Compare: func(a, c *T) int { return compareBool(*p(a), *p(c)) },
		Set: func(x *T, val any) error {
			v := missing
			if val != nil {
				var err error
				if v, err = ParseBool(name, val); err != nil {
					return err
				}
			}
			*p(x) = v
			return nil
		},
	}
}

// maybe is a bool or null.
func maybe[T any](name string, p func(*T) **bool) Field[T] {
	return Field[T]{
		Name: name, Type: "bool or null",
		Append: func(b []byte, _ *View, x *T) []byte {
			if v := *p(x); v != nil {
				return appendBool(b, *v)
			}
			return append(b, "null"...)
		},
		Compare: func(a, c *T) int {
			va, vc := *p(a), *p(c)
			switch {
			case va == nil && vc == nil:
				return 0
			case va == nil:
				return -1
			case vc == nil:
				return 1
			}
			return compareBool(*va, *vc)
		},
		Set: func(x *T, val any) error {
			if val == nil {
				*p(x) = nil
				return nil
			}
			v, err := ParseBool(name, val)
			if err == nil {
				*p(x) = &v
			}
			return err
		},
	}
}

// object is a JSON object; nil is {}. With mask its secrets are not shown.
func object[T any](name string, mask bool, p func(*T) *map[string]any) Field[T] {
	f := shownObject(name, mask, func(x *T) map[string]any { return *p(x) })
	f.Set = func(x *T, val any) error {
		m, err := parseObject(name, val)
		if err == nil {
			*p(x) = m
		}
		return err
	}
	return f
}

// shownObject is an object that is read only.
func shownObject[T any](name string, mask bool, get func(*T) map[string]any) Field[T] {
	return Field[T]{
		Name: name, Type: "object", secretKeys: mask, members: get,
		Append: func(b []byte, _ *View, x *T) []byte { return appendObject(b, get(x), mask) },
		Inner: func(x *T) any {
			if m := get(x); m != nil {
				return m
			}
			return map[string]any{}
		},
	}
}

// moment is a time or null, read only.
func moment[T any](name string, p func(*T) *time.Time) Field[T] {
	return Field[T]{
		Name: name, Type: "datetime or null",
		Append:  func(b []byte, _ *View, x *T) []byte { return AppendTime(b, *p(x)) },
		Compare: func(a, c *T) int { return p(a).Compare(*p(c)) },
	}
}

// computed is a read-only value that is not sortable.
func computed[T any](name, kind string, fn func(b []byte, v *View, x *T) []byte) Field[T] {
	return Field[T]{Name: name, Type: kind, Append: fn}
}

// links is a computed pair of links, self and bookmark, to collection/id/sub.
func links[T any](name, collection, sub string, id func(*T) string) Field[T] {
	return Field[T]{
		Name: name, Type: "array[2]", Links: sub != "",
		Append: func(b []byte, v *View, x *T) []byte { return v.appendLinks(b, collection, id(x), sub) },
	}
}

// appendLinks appends [{"href": base/v1/collection/id/sub, "rel": "self"}, {... "bookmark"}].
func (v *View) appendLinks(b []byte, collection, id, sub string) []byte {
	for i, rel := range [...]string{"/v1/", "/"} {
		b = append(b, [...]string{`[{"href":"`, `,{"href":"`}[i]...)
		b = append(append(append(b, v.base...), rel...), collection...)
		b = jsontext.AppendEscaped(append(b, '/'), id)
		b = append(append(b, sub...), [...]string{`","rel":"self"}`, `","rel":"bookmark"}]`}[i]...)
	}
	return b
}

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	default:
		return 1
	}
}
