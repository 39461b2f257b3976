// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"reflect"
	"strings"
)

// Fields are the fields of a T that a request may change, by the names that Ironic has for them. A tag marks such a field:
// `patch:"driver_info"`, or `patch:"node_uuid,node_ident"` if it has two names. The tables of package wire hold its permissions and
// minimum microversion.
type Fields[T any] map[string]int

// FieldsOf reads the tags of a T.
func FieldsOf[T any]() Fields[T] {
	f, t := Fields[T]{}, reflect.TypeFor[T]()
	for i := range t.NumField() {
		if tag := t.Field(i).Tag.Get("patch"); tag != "" {
			for _, name := range strings.Split(tag, ",") {
				f[name] = i
			}
		}
	}
	return f
}

// Copy copies a field from src to dst; false = there is none with this name.
func (f Fields[T]) Copy(dst, src *T, name string) bool {
	i, ok := f[name]
	if ok {
		reflect.ValueOf(dst).Elem().Field(i).Set(reflect.ValueOf(src).Elem().Field(i))
	}
	return ok
}
