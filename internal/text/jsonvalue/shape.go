// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import (
	"encoding"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"sync"
	"time"
)

// kind says how the values of a type are read and written.
type kind uint8

const (
	foreign kind = iota // by the library
	text
	flag
	signed   // 64 bits
	unsigned // 64 bits
	instant
	textArray // an array that writes and reads itself as a text, such as a GUID
	rawMessage
	untyped // any
	object  // map[string]any
	textMap // map[string]string
	pointer
	list
	structure
)

// shape is what reflection says about a type. It is worked out once.
type shape struct {
	kind   kind
	typ    reflect.Type
	size   uintptr
	elem   *shape // of a pointer or a list
	fields []field
}

type field struct {
	label               string // the name in quotes, and a colon
	offset              uintptr
	kind                kind // that of shape, which a scan of the fields then need not load
	omitZero, omitEmpty bool
	asksZeroer          bool // its own method decides what omitZero leaves out
	*shape
}

var shapes sync.Map // *shape by reflect.Type

func shapeOf(t reflect.Type) *shape {
	s, known := shapes.Load(t)
	if !known {
		s, _ = shapes.LoadOrStore(t, describe(t, nil))
	}
	return s.(*shape)
}

var exactKinds = map[reflect.Type]kind{
	reflect.TypeFor[time.Time]():         instant,
	reflect.TypeFor[json.RawMessage]():   rawMessage,
	reflect.TypeFor[json.Number]():       foreign,
	reflect.TypeFor[any]():               untyped,
	reflect.TypeFor[map[string]any]():    object,
	reflect.TypeFor[map[string]string](): textMap,
}

// describe works out a shape. within are the types that contain t: where a type contains itself, the library takes over.
func describe(t reflect.Type, within []reflect.Type) *shape {
	s := &shape{typ: t, size: t.Size()}
	if k, ok := exactKinds[t]; ok {
		s.kind = k
		return s
	}
	if t.Kind() == reflect.Array && hasOnlyTextRules(t) {
		s.kind = textArray
		return s
	}
	if slices.Contains(within, t) || hasOwnRules(t) {
		return s
	}
	within = append(within, t)
	switch k := t.Kind(); {
	case k == reflect.String:
		s.kind = text
	case k == reflect.Bool:
		s.kind = flag
	case s.size == 8 && (k == reflect.Int || k == reflect.Int64):
		s.kind = signed
	case k == reflect.Uint64:
		s.kind = unsigned
	case k == reflect.Pointer:
		s.kind, s.elem = pointer, describe(t.Elem(), within)
	case k == reflect.Slice && t.Elem().Kind() != reflect.Uint8:
		s.kind, s.elem = list, describe(t.Elem(), within)
	case k == reflect.Struct:
		if fields, ok := fieldsOf(t, within); ok {
			s.kind, s.fields = structure, fields
		}
	}
	return s
}

// zeroer decides for itself what omitzero leaves out.
type zeroer interface{ IsZero() bool }

func hasOwnRules(t reflect.Type) bool {
	return slices.ContainsFunc([]reflect.Type{
		reflect.TypeFor[json.Marshaler](), reflect.TypeFor[json.Unmarshaler](),
		reflect.TypeFor[encoding.TextMarshaler](), reflect.TypeFor[encoding.TextUnmarshaler](),
	}, reflect.PointerTo(t).Implements)
}

type textCoder interface {
	encoding.TextMarshaler
	encoding.TextUnmarshaler
}

func hasOnlyTextRules(t reflect.Type) bool {
	has := reflect.PointerTo(t).Implements
	return has(reflect.TypeFor[textCoder]()) && !has(reflect.TypeFor[json.Marshaler]()) && !has(reflect.TypeFor[json.Unmarshaler]())
}

const maxFields = 128

var simpleTag = regexp.MustCompile(`^(\w*)(?:,(omitzero|omitempty))?$`)

// fieldsOf describes a struct; ok is false if it needs the library's rules for embedded pointers, equal names or other options.
func fieldsOf(t reflect.Type, within []reflect.Type) (fields []field, ok bool) {
	for f := range t.Fields() {
		tag := f.Tag.Get("json")
		if tag == "-" || !f.IsExported() && !f.Anonymous {
			continue
		}
		if f.Anonymous && f.IsExported() && tag == "" {
			embedded := describe(f.Type, within)
			if embedded.kind != structure {
				return nil, false
			}
			for _, x := range embedded.fields {
				x.offset += f.Offset
				fields = append(fields, x)
			}
			continue
		}
		parts := simpleTag.FindStringSubmatch(tag)
		if parts == nil || f.Anonymous {
			return nil, false
		}
		if parts[1] == "" {
			parts[1] = f.Name
		}
		x := field{label: `"` + parts[1] + `":`, offset: f.Offset, omitZero: parts[2] == "omitzero", omitEmpty: parts[2] == "omitempty", shape: describe(f.Type, within)}
		x.kind = x.shape.kind
		zeroByMethod := x.kind != instant && (f.Type.Implements(reflect.TypeFor[zeroer]()) || reflect.PointerTo(f.Type).Implements(reflect.TypeFor[zeroer]()))
		x.asksZeroer = x.omitZero && zeroByMethod
		if mayBeNil := f.Type.Kind() == reflect.Pointer || f.Type.Kind() == reflect.Interface; x.asksZeroer && mayBeNil {
			return nil, false
		}
		fields = append(fields, x)
	}

	labels := map[string]bool{}
	for _, f := range fields {
		labels[f.label] = true
	}
	return fields, len(fields) <= maxFields && len(labels) == len(fields)
}
