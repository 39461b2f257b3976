// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package param reads the arguments of requests and jobs. An optional one that is absent or null leaves its variable as it is.
// Refusals are *node.Error.
package param

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// MaxSeconds is the longest accepted timeout: a year.
const MaxSeconds = 366 * 24 * 3600

// Unexpected refuses arguments by their names, if there are any.
func Unexpected(names []string) error {
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return invalid("Unexpected arguments: %s", strings.Join(names, ", "))
}

// Only refuses the arguments that have none of the names.
func Only(args map[string]any, names ...string) error {
	return Unexpected(slices.DeleteFunc(slices.Collect(maps.Keys(args)), func(key string) bool { return slices.Contains(names, key) }))
}

// Needed returns a required argument.
func Needed(args map[string]any, name string) (any, error) {
	v, ok := args[name]
	if !ok {
		return nil, invalid("Missing mandatory parameter: %s", name)
	}
	return v, nil
}

// String returns a required string argument.
func String(args map[string]any, name string) (string, error) {
	v, err := Needed(args, name)
	if err != nil {
		return "", err
	}
	s, ok := v.(string)
	if !ok {
		return "", invalid("Invalid %s: wanted a string, found %s", name, wire.Shown(v))
	}
	return s, nil
}

// Int reads an optional integer within bounds.
func Int(in map[string]any, key string, least, most float64, to *int) error {
	if in[key] == nil {
		return nil
	}
	f, ok := in[key].(float64)
	if !ok || f < least || f > most || f != math.Trunc(f) {
		return invalid("Invalid %s: wanted an integer from %.0f to %.0f, found %s", key, least, most, wire.Shown(in[key]))
	}
	*to = int(f)
	return nil
}

// Seconds reads an optional duration.
func Seconds(in map[string]any, key string, to *time.Duration) error {
	if in[key] == nil {
		return nil
	}
	f, ok := in[key].(float64)
	if !ok || f < 0 || f > MaxSeconds {
		return invalid("Invalid %s: wanted a number of seconds from 0 to %d, found %s", key, MaxSeconds, wire.Shown(in[key]))
	}
	*to = time.Duration(math.Round(f * float64(time.Second)))
	return nil
}

// Bool reads an optional truth value.
func Bool(in map[string]any, key string, to *bool) (err error) {
	if in[key] != nil {
		*to, err = wire.ParseBool(key, in[key])
	}
	return err
}

// DecodeKnown refuses unknown keys: a misspelled root_disk would let the agent overwrite another disk.
func DecodeKnown(what string, body []byte, to any) error {
	if _, err := wire.DecodeObject(body); err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	err := d.Decode(to)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return invalid("Invalid %s: %.100s has the wrong type: wanted %s, found %.40s.", what, wrong.Field, jsonType(wrong.Type), wrong.Value)
	}
	if err != nil {
		return invalid("Invalid %s: %.200s.", what, strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// jsonType names a type as JSON Schema does.
func jsonType(t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.String, t == reflect.TypeFor[[]byte]():
		return "string"
	case t.Kind() == reflect.Bool:
		return "boolean"
	case t.Kind() == reflect.Slice:
		return "array"
	case zero.CanInt(), zero.CanUint():
		return "integer"
	case zero.CanFloat():
		return "number"
	default:
		return "object"
	}
}

// TooNew refuses an argument that the microversion of its request does not have.
func TooNew(what string, since int) error {
	text := fmt.Sprintf("Request not acceptable. %s: the minimal required API version should be %s", what, wire.VersionString(since))
	return &node.Error{Op: "request", Kind: node.NotAcceptable, Text: text}
}

func invalid(format string, args ...any) error {
	return &node.Error{Op: "request", Kind: node.Invalid, Text: fmt.Sprintf(format, args...)}
}
