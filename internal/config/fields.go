// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// A field says by its tag which setting it holds. An asterisk multiplies: a limit in MB becomes bytes, a number of tries and
// the pause between them become a time.
const (
	tag      = "setting"
	times    = "*"
	megabyte = "MB"
)

// field is one that has a tag.
type field struct {
	reflect.Value
	keys []string // of settings, or megabyte
}

// fields are those of a struct and of the structs in it that have a tag. Pointers are not followed. A key that begins with a dot lies
// in the section that an enclosing field names, and is left out if that section has no such setting.
func fields(v reflect.Value, section string) (all []field) {
	for i := range v.NumField() {
		t := v.Type().Field(i)
		switch text, ok := t.Tag.Lookup(tag); {
		case strings.HasPrefix(text, "."):
			if _, known := Find(section + text); known {
				all = append(all, field{v.Field(i), []string{section + text}})
			}
		case ok:
			all = append(all, field{v.Field(i), strings.Split(text, times)})
		case t.IsExported() && t.Type.Kind() == reflect.Struct:
			all = append(all, fields(v.Field(i), cmp.Or(t.Tag.Get("section"), section))...)
		}
	}
	return all
}

// every reports whether a predicate holds for all settings of the field.
func (f field) every(holds func(Option) bool) bool {
	for _, key := range f.keys {
		if o, ok := Find(key); ok && !holds(o) {
			return false
		}
	}
	return true
}

// Fill writes settings into the fields of a struct that name them, and of the structs in it:
//
//	MaxWaiting int   `setting:"max_waiting_requests"`
//	HeldBytes  int64 `setting:"api.max_held_mb*MB"`
func (c *Config) Fill(to any) {
	for _, f := range fields(reflect.ValueOf(to).Elem(), "") {
		c.fill(f)
	}
}

func (c *Config) fill(f field) {
	switch f.Kind() {
	case reflect.String:
		f.SetString(c.String(f.keys[0]))
	case reflect.Bool:
		f.SetBool(c.Bool(f.keys[0]))
	case reflect.Slice:
		f.Set(reflect.ValueOf(slices.Clone(c.Strings(f.keys[0]))))
	case reflect.Int, reflect.Int64:
		f.SetInt(c.product(f.keys))
	case reflect.Uint64:
		f.SetUint(uint64(c.product(f.keys)))
	case reflect.Float64:
		f.SetFloat(float64(c.product(f.keys)))
	default:
		panic(fmt.Sprintf("config: %s is for a field of type %s, which no setting has", f.keys[0], f.Type()))
	}
}

// unset reports whether an opt-in setting was left out.
func (c *Config) unset(o Option) bool { return o.OptIn && !c.Given(o.Key) }

// product multiplies numbers and durations.
func (c *Config) product(keys []string) int64 {
	n := int64(1)
	for _, key := range keys {
		switch o, _ := Find(key); {
		case key == megabyte:
			n <<= 20
		case c.unset(o):
			return 0
		case o.Kind == Duration:
			n *= int64(c.Duration(key))
		default:
			n *= int64(c.Int(key))
		}
	}
	return n
}

var defaults = sync.OnceValue(func() *Config {
	c, err := Load(nil, nil, File{})
	if err != nil {
		panic(err) // the table is wrong
	}
	return c
})

// Defaults returns the struct with its tagged fields set to their defaults.
func Defaults[T any](of T) T {
	defaults().Fill(&of)
	return of
}

// Complete fills the struct's zero fields with their defaults, unless 0 is a valid value of the setting.
func Complete[T any](of T) T {
	for _, f := range fields(reflect.ValueOf(&of).Elem(), "") {
		if f.IsZero() && f.every(func(o Option) bool { least, _ := duration(o.Min); return least > 0 }) {
			defaults().fill(f)
		}
	}
	return of
}

// Reloaded merges a reload into a struct that is in use: reloadable settings come from next, all other fields from now.
func Reloaded[T any](now, next T) T {
	from := fields(reflect.ValueOf(&next).Elem(), "")
	for i, f := range fields(reflect.ValueOf(&now).Elem(), "") {
		if f.every(func(o Option) bool { return o.Reload != "" }) {
			f.Set(from[i].Value)
		}
	}
	return now
}
