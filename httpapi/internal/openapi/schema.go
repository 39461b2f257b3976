// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/google/jsonschema-go/jsonschema"

	"ferrite/node/inventory/wire"
)

// Schema is a JSON Schema.
type Schema = wire.Schema

// builder is the only key of a schema that Lazy returns.
const builder = "$builder"

// Lazy stands for a titled schema that only Document builds: most servers are never asked for their document.
func Lazy(build func() Schema) Schema { return Schema{builder: build} }

// For derives a schema from the type that a handler marshals. Document panics for a type that has no JSON form.
func For[T any](title string) Schema { return Lazy(func() Schema { return derive[T](title) }) }

// Partial is For with no required member.
func Partial[T any](title string) Schema {
	return Lazy(func() Schema {
		s := derive[T](title)
		delete(s, "required")
		return s
	})
}

// WithText adds a member of type string to the entries of nested lists in a schema from For. For overlooks a field
// that has the name of the embedded type that it belongs to.
func WithText(derived Schema, member string, lists ...string) Schema {
	return Lazy(func() Schema {
		s := derived[builder].(func() Schema)()
		members := s["properties"].(Schema)
		for _, name := range lists {
			entry := members[name].(Schema)["items"].(Schema)
			members = entry["properties"].(Schema)
		}

		members[member] = Schema{"type": "string"}
		return s
	})
}

func derive[T any](title string) (s Schema) {
	derived, err := jsonschema.For[T](&jsonschema.ForOptions{
		TypeSchemas: map[reflect.Type]*jsonschema.Schema{
			reflect.TypeFor[time.Time]():       {Type: "string", Format: "date-time"},
			reflect.TypeFor[[]byte]():          {Type: "string", ContentEncoding: "base64"},
			reflect.TypeFor[json.RawMessage](): {Type: "object"},
		},
	})
	var text []byte
	if err == nil {
		text, err = json.Marshal(derived)
	}
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil {
		panic(fmt.Sprintf("schema of %s: %v", title, err))
	}
	allowNewKeys(s)
	return Titled(title, s)
}

// allowNewKeys keeps generated clients working when a later version adds a key to an answer.
func allowNewKeys(s Schema) {
	if _, closed := s["additionalProperties"].(bool); closed {
		delete(s, "additionalProperties")
	}
	for _, value := range s {
		if inner, ok := value.(Schema); ok {
			allowNewKeys(inner)
		}
	}
}

// Titled names a schema, which makes it a component of the document.
func Titled(title string, s Schema) Schema {
	s["title"] = title
	return s
}

// Map is an object with any keys and one type of value.
func Map(value Schema) Schema { return Schema{"type": "object", "additionalProperties": value} }

// Object builds a schema from pairs of a name and a type. A type is a schema or a text for wire.SchemaOf; "name!" is required.
func Object(pairs ...any) Schema {
	properties, required := Schema{}, []string{}
	for pair := range slices.Chunk(pairs, 2) {
		name, must := strings.CutSuffix(pair[0].(string), "!")
		if properties[name] = pair[1]; must {
			required = append(required, name)
		}
		if kind, ok := pair[1].(string); ok {
			properties[name] = wire.SchemaOf(kind)
		}
	}
	s := Schema{"type": "object", "properties": properties}
	if len(required) > 0 {
		s["required"] = required
	}
	return s
}

// Array is a list of items.
func Array(item Schema) Schema { return Schema{"type": "array", "items": item} }

// AnyOf is a choice of schemas.
func AnyOf(choices ...Schema) Schema { return Schema{"anyOf": choices} }

// Enum is one of some words.
func Enum[S ~string](words ...S) Schema { return Schema{"type": "string", "enum": words} }
