// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unsafe"
)

// Decoder lets values share memory with those that were decoded before. Both functions may be nil, and neither is called for a text that
// the library decodes.
type Decoder struct {
	Key     func(name []byte) string                     // makes a key of a map
	TextMap func(text []byte) (map[string]string, error) // decodes a map[string]string
}

// Decode decodes JSON into the zero value that v points to.
func Decode(data []byte, v any) error { return Decoder{}.Decode(data, v) }

// Decode decodes JSON into the zero value that v points to.
func (d Decoder) Decode(data []byte, v any) error {
	if d.quickly(data, v) {
		return nil
	}
	reflect.ValueOf(v).Elem().SetZero()
	return byLibrary(data, v)
}

// quickly reports false if the library has to decode the text, or to refuse it.
func (d Decoder) quickly(data []byte, v any) bool {
	r, to := reader{Decoder: d, data: data}, reflect.ValueOf(v)
	return r.value(shapeOf(to.Type().Elem()), to.UnsafePointer()) && r.at == len(data)
}

func byLibrary(data []byte, v any) error {
	err := Unmarshal(data, v)
	if err == nil {
		settle(reflect.ValueOf(v))
	}
	return err
}

// value reads into the zero value at p.
func (r *reader) value(s *shape, p unsafe.Pointer) (ok bool) {
	if s.kind != foreign && s.kind != rawMessage && r.word("null") {
		return true
	}
	switch s.kind {
	case text:
		*(*string)(p), ok = r.text()
	case flag:
		*(*bool)(p) = r.word("true")
		ok = *(*bool)(p) || r.word("false")
	case signed:
		n, err := strconv.ParseInt(string(r.number()), 10, 64)
		*(*int64)(p), ok = n, err == nil
	case unsigned:
		n, err := strconv.ParseUint(string(r.number()), 10, 64)
		*(*uint64)(p), ok = n, err == nil
	case textArray:
		text, isText := r.text()
		ok = isText && reflect.NewAt(s.typ, p).Interface().(textCoder).UnmarshalText([]byte(text)) == nil
	case untyped:
		*(*any)(p), ok = r.untyped()
	case object:
		*(*map[string]any)(p), ok = readMap(r, r.untyped)
	case textMap:
		*(*map[string]string)(p), ok = r.textMap()
	case pointer:
		to := reflect.New(s.elem.typ).UnsafePointer()
		*(*unsafe.Pointer)(p), ok = to, r.value(s.elem, to)
	case list:
		ok = r.list(s, p)
	case structure:
		ok = r.structure(s, p)
	default:
		ok = r.whole(s, p)
	}
	return ok
}

// whole reads a value that something else makes sense of.
func (r *reader) whole(s *shape, p unsafe.Pointer) bool {
	token, ok := r.token()
	switch {
	case !ok:
		return false
	case s.kind == instant:
		return (*time.Time)(p).UnmarshalJSON(token) == nil
	case s.kind == rawMessage:
		*(*json.RawMessage)(p) = slices.Clone(token)
		return true
	default:
		return byLibrary(token, reflect.NewAt(s.typ, p).Interface()) == nil
	}
}

func (r *reader) list(s *shape, p unsafe.Pointer) bool {
	items := reflect.NewAt(s.typ, p).Elem()
	items.Set(reflect.MakeSlice(s.typ, 0, 0))
	return r.members('[', ']', func() bool {
		n := items.Len()
		items.Grow(1)
		items.SetLen(n + 1)
		return r.value(s.elem, unsafe.Add(items.UnsafePointer(), uintptr(n)*s.elem.size))
	})
}

// structure is quickest if the fields come in their order. It leaves a field that comes twice to the library, which merges them.
func (r *reader) structure(s *shape, p unsafe.Pointer) bool {
	var seen [maxFields]bool
	at := -1
	return r.members('{', '}', func() bool {
		for range s.fields {
			if at++; at == len(s.fields) {
				at = 0
			}
			if f := &s.fields[at]; r.word(f.label) {
				again := seen[at]
				seen[at] = true
				return !again && r.value(f.shape, unsafe.Add(p, f.offset))
			}
		}
		return r.unknownField(s)
	})
}

// unknownField skips a field of another version, unless the library might take its name for another spelling of a known one.
func (r *reader) unknownField(s *shape) bool {
	start := r.at
	if _, ok := r.plainText(); !ok || !r.next(':') {
		return false
	}
	label := string(r.data[start:r.at])
	return !slices.ContainsFunc(s.fields, func(f field) bool { return strings.EqualFold(f.label, label) }) && r.skip()
}

func (r *reader) textMap() (map[string]string, bool) {
	if r.TextMap == nil {
		return readMap(r, r.text)
	}
	token, ok := r.token()
	if !ok {
		return nil, false
	}
	m, err := r.TextMap(token)
	return m, err == nil
}

func readMap[V any](r *reader, member func() (V, bool)) (map[string]V, bool) {
	m := make(map[string]V, r.expected)
	r.expected = 0
	return m, r.members('{', '}', func() bool {
		key, ok := r.key()
		if ok = ok && r.next(':'); ok {
			m[key], ok = member()
		}
		return ok
	})
}

func (r *reader) key() (string, bool) {
	if r.Key != nil {
		if name, ok := r.plainText(); ok {
			return r.Key(name), true
		}
	}
	return r.text()
}

func (r *reader) text() (s string, ok bool) {
	if plain, ok := r.plainText(); ok {
		return string(plain), true
	}
	if r.peek() != '"' {
		return "", false
	}
	token, ok := r.token()
	var escaped string
	ok = ok && Unmarshal(token, &escaped) == nil
	return escaped, ok
}

func (r *reader) untyped() (any, bool) {
	switch r.peek() {
	case '"':
		return r.text()
	case '{':
		return readMap(r, r.untyped)
	case '[':
		items := []any{}
		ok := r.members('[', ']', func() bool {
			item, ok := r.untyped()
			items = append(items, item)
			object, _ := item.(map[string]any)
			r.expected = len(object)
			return ok
		})
		r.expected = 0
		return items, ok
	case 't':
		return true, r.word("true")
	case 'f':
		return false, r.word("false")
	case 'n':
		return nil, r.word("null")
	}
	digits := r.number()
	f, err := strconv.ParseFloat(string(digits), 64)
	if len(digits) > maxExactDigits {
		return Number(json.Number(digits)), err == nil
	}
	return f, err == nil
}

// maxExactDigits is the length up to which a float64 holds every integer.
const maxExactDigits = 15

// settle turns the numbers in free-form values into float64 where that keeps all digits.
func settle(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			settle(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.CanSet() || f.Kind() == reflect.Struct { // an unexported struct may lend its fields
				settle(f)
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			settle(v.Index(i))
		}
	case reflect.Map:
		for _, k := range v.MapKeys() {
			if e := v.MapIndex(k); e.Kind() == reflect.Interface && !e.IsNil() {
				v.SetMapIndex(k, reflect.ValueOf(Settle(e.Interface())))
			} else if e.Kind() == reflect.Pointer {
				settle(e)
			}
		}
	case reflect.Interface:
		if !v.IsNil() {
			v.Set(reflect.ValueOf(Settle(v.Interface())))
		}
	default: // no other holds free-form values
	}
}
