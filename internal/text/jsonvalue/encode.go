// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import (
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"time"
	"unsafe"
)

// Append appends what json.Marshal makes of v. It is fast for a pointer to a struct.
func Append(b []byte, v any) ([]byte, error) { return (&writer{b: b}).run(v) }

// AppendLean is Append without the fields that are zero, which decoding into a fresh value does not need.
func AppendLean(b []byte, v any) ([]byte, error) { return (&writer{b: b, lean: true}).run(v) }

// maxDepth bounds the nesting of untyped values. The library takes deeper ones, and notices cycles.
const maxDepth = 32

type writer struct {
	b    []byte
	lean bool
	err  error
}

const scratchSize = 16 << 10

// scratches hold a text until its length is known, so that the caller's buffer grows at most once.
var scratches = sync.Pool{New: func() any { return new([scratchSize]byte) }}

func (w *writer) run(v any) ([]byte, error) {
	if cap(w.b) >= scratchSize {
		w.untyped(v, 0)
		return w.b, w.err
	}
	scratch := scratches.Get().(*[scratchSize]byte)
	defer scratches.Put(scratch)

	head := w.b
	w.b = append(scratch[:0], head...)
	w.untyped(v, 0)
	if len(w.b) > len(scratch) { // it has moved to memory of its own
		return w.b, w.err
	}
	return append(head, w.b[len(head):]...), w.err
}

func (w *writer) raw(s string) { w.b = append(w.b, s...) }

func (w *writer) byLibrary(v any) {
	if w.err == nil {
		var data []byte
		data, w.err = json.Marshal(v)
		w.b = append(w.b, data...)
	}
}

// end closes an object or a list, each of whose members is followed by a comma.
func (w *writer) end(bracket byte) {
	if last := len(w.b) - 1; w.b[last] == ',' {
		w.b = w.b[:last]
	}
	w.b = append(w.b, bracket)
}

// value writes what p points to.
func (w *writer) value(s *shape, p unsafe.Pointer, depth int) {
	switch s.kind {
	case text:
		w.text(*(*string)(p))
	case flag:
		w.b = strconv.AppendBool(w.b, *(*bool)(p))
	case signed:
		w.b = strconv.AppendInt(w.b, *(*int64)(p), 10)
	case unsigned:
		w.b = strconv.AppendUint(w.b, *(*uint64)(p), 10)
	case instant:
		w.instant((*time.Time)(p))
	case textArray:
		w.coded(reflect.NewAt(s.typ, p).Interface().(textCoder))
	case untyped:
		w.untyped(*(*any)(p), depth+1)
	case object:
		w.untyped(*(*map[string]any)(p), depth+1)
	case textMap:
		writeMap(w, *(*map[string]string)(p), w.text)
	case pointer:
		if to := *(*unsafe.Pointer)(p); to == nil {
			w.raw("null")
		} else {
			w.value(s.elem, to, depth)
		}
	case list:
		w.list(s, p, depth)
	case structure:
		w.structure(s, p, depth)
	default:
		w.byLibrary(reflect.NewAt(s.typ, p).Interface())
	}
}

func (w *writer) instant(t *time.Time) {
	if b, err := t.AppendText(append(w.b, '"')); err == nil {
		w.b = append(b, '"')
	} else {
		w.byLibrary(t)
	}
}

func (w *writer) coded(v textCoder) {
	if text, err := v.MarshalText(); err == nil {
		w.text(string(text))
	} else {
		w.byLibrary(v)
	}
}

func (w *writer) list(s *shape, p unsafe.Pointer, depth int) {
	items := reflect.NewAt(s.typ, p).Elem()
	if items.IsNil() {
		w.raw("null")
		return
	}
	w.raw("[")
	for i := range items.Len() {
		w.value(s.elem, unsafe.Add(items.UnsafePointer(), uintptr(i)*s.elem.size), depth)
		w.raw(",")
	}
	w.end(']')
}

func (w *writer) structure(s *shape, p unsafe.Pointer, depth int) {
	w.raw("{")
	for i := range s.fields {
		f := &s.fields[i]
		at := unsafe.Add(p, f.offset)
		omitsZero := f.omitZero || w.lean
		omitted := omitsZero && f.isZero(at) || f.omitEmpty && f.isEmpty(at)
		if !omitted {
			w.raw(f.label)
			w.value(f.shape, at, depth)
			w.raw(",")
		}
	}
	w.end('}')
}

func (f *field) isZero(p unsafe.Pointer) bool {
	if f.asksZeroer {
		return reflect.NewAt(f.typ, p).Interface().(zeroer).IsZero()
	}
	switch f.kind {
	case text:
		return *(*string)(p) == ""
	case flag:
		return !*(*bool)(p)
	case signed, unsigned:
		return *(*uint64)(p) == 0
	case instant:
		return (*time.Time)(p).IsZero()
	case object, textMap, pointer, list:
		return *(*unsafe.Pointer)(p) == nil
	default:
		return reflect.NewAt(f.typ, p).Elem().IsZero()
	}
}

func (f *field) isEmpty(p unsafe.Pointer) bool {
	switch v := reflect.NewAt(f.typ, p).Elem(); v.Kind() {
	case reflect.Array, reflect.Map, reflect.Slice:
		return v.Len() == 0
	case reflect.Struct:
		return false
	default:
		return v.IsZero()
	}
}

// unescaped marks the bytes that the library writes as they are.
var unescaped = func() (table [256]bool) {
	for c := ' '; c <= '~'; c++ {
		table[c] = !slices.Contains([]rune(`"\<>&`), c)
	}
	return table
}()

func (w *writer) text(s string) {
	for i := range len(s) {
		if !unescaped[s[i]] {
			w.byLibrary(s)
			return
		}
	}
	w.b = append(append(append(w.b, '"'), s...), '"')
}

func (w *writer) untyped(v any, depth int) {
	if depth > maxDepth {
		w.byLibrary(v)
		return
	}
	switch x := v.(type) {
	case string:
		w.text(x)
	case bool:
		w.b = strconv.AppendBool(w.b, x)
	case float64:
		if isCount := x >= 1 && x < 1e15 && x == math.Trunc(x); isCount {
			w.b = strconv.AppendInt(w.b, int64(x), 10)
		} else {
			w.byLibrary(v)
		}
	case map[string]any:
		writeMap(w, x, func(member any) { w.untyped(member, depth+1) })
	case []any:
		w.value(untypedList, unsafe.Pointer(&x), depth)
	default:
		if to := reflect.ValueOf(v); to.Kind() == reflect.Pointer && !to.IsNil() {
			w.value(shapeOf(to.Type().Elem()), to.UnsafePointer(), depth)
		} else {
			w.byLibrary(v)
		}
	}
}

var untypedList = shapeOf(reflect.TypeFor[[]any]())

func writeMap[V any](w *writer, m map[string]V, member func(V)) {
	if m == nil {
		w.raw("null")
		return
	}
	keys := make([]string, 0, 16)
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	w.raw("{")
	for _, k := range keys {
		w.text(k)
		w.raw(":")
		if member(m[k]); w.err != nil {
			return
		}
		w.raw(",")
	}
	w.end('}')
}
