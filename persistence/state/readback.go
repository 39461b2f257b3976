// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"time"
	"unicode/utf8"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// readBack returns the value that every member will decode from data, the encoding of p (L4). An operation rewrites its node many times, so
// such a node and its timeline records are copied if JSON would not alter them. before is the node that p replaces; nil = none is known.
func (c *Codec) readBack(p persistence.Put, data []byte, before *node.Node) (any, error) {
	switch v := p.Value.(type) {
	case *node.Node:
		changesForm := c.slots && v.KeptOff != nil
		if !needsInterning(v, before) && !changesForm {
			if copied, ok := copyNode(v, before); ok {
				return copied, nil
			}
		}
		return c.decodeBeside(p, data, before)
	case *inventory.TimelineRecord:
		if copied := *v; detach(reflect.ValueOf(&copied).Elem()) {
			return &copied, nil
		}
	}
	return c.Decode(p.Key, data)
}

// decodeBeside decodes a node, and keeps an unchanged driver_info of the version before, because the power sync holds on to that.
func (c *Codec) decodeBeside(p persistence.Put, data []byte, before *node.Node) (any, error) {
	decoded, err := c.Decode(p.Key, data)
	if err == nil && before != nil && isSameMap(p.Value.(*node.Node).DriverInfo, before.DriverInfo) {
		decoded.(*node.Node).DriverInfo = before.DriverInfo
	}
	return decoded, err
}

// needsInterning reports whether a node comes to rest, and may have new texts that other nodes have too. Only decoding shares them.
func needsInterning(n, before *node.Node) bool {
	if n.Intent != nil || n.Paused != nil {
		return false
	}
	wasSwitched := before != nil && before.Intent != nil && before.Intent.IsPowerAction()
	isKept := func(now, then namedMap) bool {
		return now.m == &n.DriverInternalInfo || isSameMap(*now.m, *then.m) // the former only gains the time of the switch
	}
	return !wasSwitched || !slices.EqualFunc(nodeMaps(n), nodeMaps(before), isKept)
}

func isSameMap(a, b map[string]any) bool {
	return reflect.ValueOf(a).UnsafePointer() == reflect.ValueOf(b).UnsafePointer()
}

// copyNode returns a deep copy of n; ok is false if decoding might give anything else. The objects that n has taken over from before
// stay shared, because they have been read back already, and stored values are immutable.
func copyNode(n, before *node.Node) (_ *node.Node, ok bool) {
	if n.HasTypedInfo() { // only decoding gives it its ShownInfo
		return nil, false
	}
	copied := *n
	copied.Rev, copied.Created, copied.ShownInfo = 0, 0, nil

	before = cmp.Or(before, &noNode)
	if n.Machine == before.Machine {
		copied.Machine = nil // hidden from detach
	}
	objects := nodeMaps(&copied)
	for i, stored := range nodeMaps(before) {
		if isSameMap(*objects[i].m, *stored.m) {
			*objects[i].m = nil
		}
	}
	ok = detach(reflect.ValueOf(&copied).Elem())

	copied.Machine = cmp.Or(copied.Machine, n.Machine)
	for i, own := range nodeMaps(n) {
		if *objects[i].m == nil {
			*objects[i].m = *own.m
		}
	}
	return &copied, ok
}

var noNode node.Node

// detach replaces what v refers to by copies, and reports whether all of it survives JSON unchanged.
func detach(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Bool, reflect.Int, reflect.Int64, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return true
	case reflect.String:
		return utf8.ValidString(v.String())
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return v.Addr().Interface().(*time.Time).Location() == time.UTC
		}
		if v.Type() == reflect.TypeFor[node.ComponentList]() { // it is not in the node's record: see joinComponents
			v.SetZero()
			return true
		}
		return detachEach(v.NumField(), v.Field)
	case reflect.Array:
		return v.Type() == reflect.TypeFor[node.GUID]()
	case reflect.Pointer:
		if v.IsNil() {
			return true
		}
		old := v.Elem()
		v.Set(reflect.New(old.Type()))
		v.Elem().Set(old)
		return detach(v.Elem())
	case reflect.Slice:
		if !v.IsNil() {
			v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		}
		return detachEach(v.Len(), v.Index)
	case reflect.Map:
		return v.IsNil() || detachMap(v)
	default:
		return false
	}
}

func detachEach(n int, at func(int) reflect.Value) bool {
	for i := range n {
		if !detach(at(i)) {
			return false
		}
	}
	return true
}

func detachMap(v reflect.Value) bool {
	switch m := v.Interface().(type) {
	case map[string]any:
		copied, ok := copyJSON(m, 0)
		v.Set(reflect.ValueOf(copied))
		return ok
	case map[string]string: // the interfaces, which nodes share anyway
		for k, s := range m {
			if !utf8.ValidString(k) || !utf8.ValidString(s) {
				return false
			}
		}
		return true
	}
	return false
}

// Beyond these bounds the decoder decides: it limits nesting, and keeps the digits of long numbers.
const (
	maxCopiedDepth  = 16
	maxCopiedNumber = 1e14
)

// copyJSON copies an untyped value into the types that the decoder uses.
func copyJSON(v any, depth int) (_ any, ok bool) {
	switch x := v.(type) {
	case nil, bool, node.Large:
		return v, true
	case string:
		return v, utf8.ValidString(x)
	case int:
		return copyJSON(float64(x), depth)
	case float64:
		return v, math.Abs(x) < maxCopiedNumber
	case []any:
		list := make([]any, len(x))
		ok = x != nil && depth < maxCopiedDepth
		for i := 0; ok && i < len(x); i++ {
			list[i], ok = copyJSON(x[i], depth+1)
		}
		return list, ok
	case map[string]any:
		object := make(map[string]any, len(x))
		ok = x != nil && depth < maxCopiedDepth
		for key, value := range x {
			ok = ok && utf8.ValidString(key)
			if ok {
				object[key], ok = copyJSON(value, depth+1)
			}
		}
		return object, ok
	}
	return nil, false
}
