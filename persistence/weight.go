// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"reflect"
	"sync"

	"ferrite/node"
)

// What the parts of a decoded value take on Go's heap, in bytes. A test compares the sum with a measurement.
const (
	recordWeight = 512 // a record's header and its places in the indexes
	mapWeight    = 48
	tableWeight  = 288 // the first table of a map
	tableMembers = 8   // what that table holds
	memberWeight = 64  // in a larger map, with the free slots
	listWeight   = 24
	itemWeight   = 24 // of a list, with the spare capacity
	scalarWeight = 16

	// largeDiscount divides the size of a large value, which takes only disk space.
	largeDiscount = 32
)

// Weight estimates the memory of a record with a value, in bytes. That can be fifty times the size of its JSON. Equal values have equal
// weights, however they were built.
func Weight(value any) int { return recordWeight + weigh(value) }

// weigh returns what a value in an interface takes. The types of JSON need no reflection.
func weigh(value any) int {
	switch v := value.(type) {
	case nil, bool:
		return 0
	case float64:
		return scalarWeight
	case string:
		return scalarWeight + len(v)
	case node.Large:
		return v.Size / largeDiscount
	case []any:
		sum := listWeight
		for _, item := range v {
			sum += itemWeight + weigh(item)
		}
		return sum
	case map[string]any:
		sum := weighMap(len(v))
		for key, member := range v {
			sum += len(key) + weigh(member)
		}
		return sum
	case map[string]string:
		sum := weighMap(len(v))
		for key, member := range v {
			sum += len(key) + len(member)
		}
		return sum
	default:
		return weighBehind(reflect.ValueOf(value))
	}
}

func weighMap(members int) int {
	switch {
	case members == 0:
		return mapWeight
	case members <= tableMembers:
		return mapWeight + tableWeight
	default:
		return mapWeight + members*memberWeight
	}
}

// weighBehind returns the weight of all that a value points to.
func weighBehind(v reflect.Value) (sum int) {
	switch v.Kind() {
	case reflect.String:
		return v.Len()
	case reflect.Interface:
		return weigh(v.Interface())
	case reflect.Pointer:
		if !v.IsNil() {
			return weighWhole(v.Elem())
		}
	case reflect.Struct:
		for _, i := range storedFields(v.Type()) {
			sum += weighBehind(v.Field(i))
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return v.Len()
		}
		for i := range v.Len() {
			sum += weighWhole(v.Index(i))
		}
	case reflect.Map:
		return weighAnyMap(v)
	default:
	}
	return sum
}

func weighWhole(v reflect.Value) int { return int(v.Type().Size()) + weighBehind(v) }

func weighAnyMap(v reflect.Value) int {
	switch object := v.Interface().(type) {
	case map[string]any, map[string]string:
		return weigh(object)
	}

	sum := weighMap(v.Len())
	for members := v.MapRange(); members.Next(); {
		sum += weighBehind(members.Key()) + weighWhole(members.Value())
	}
	return sum
}

// fieldsByType has the results of storedFields.
var fieldsByType sync.Map

// storedFields returns the indexes of the fields that a record stores. The others are derived, and mostly share their memory.
func storedFields(t reflect.Type) []int {
	if known, ok := fieldsByType.Load(t); ok {
		return known.([]int)
	}

	var indexes []int
	for i := range t.NumField() {
		field := t.Field(i)
		if field.IsExported() && field.Tag.Get("json") != "-" {
			indexes = append(indexes, i)
		}
	}
	fieldsByType.Store(t, indexes)
	return indexes
}
