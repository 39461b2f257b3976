// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"strings"
)

// Schema is a JSON Schema (2020-12), as OpenAPI 3.1 uses it.
type Schema = map[string]any

// SchemaOf translates the type of a Field: "int", "string or null", "array of object". An unknown type allows any value.
func SchemaOf(kind string) Schema {
	if base, ok := strings.CutSuffix(kind, " or null"); ok {
		return nullable(SchemaOf(base))
	}
	if strings.HasPrefix(kind, "array") {
		if _, item, ok := strings.Cut(kind, " of "); ok {
			return Schema{"type": "array", "items": SchemaOf(item)}
		}
		link := Schema{"type": "object", "properties": Schema{"href": SchemaOf("string"), "rel": SchemaOf("string")}}
		return Schema{"type": "array", "items": link} // "array[2]"
	}
	switch kind {
	case "string", "object", "number":
		return Schema{"type": kind}
	case "int":
		return Schema{"type": "integer"}
	case "bool":
		return Schema{"type": "boolean"}
	case "datetime":
		return Schema{"type": "string", "format": "date-time"}
	default:
		return Schema{}
	}
}

func nullable(s Schema) Schema {
	if kind, ok := s["type"].(string); ok {
		s["type"] = []string{kind, "null"}
	}
	return s
}

// Schema describes the resource in answers. No field is required, because ?fields= and the microversion choose among them.
func (t *Table[T]) Schema() Schema {
	return t.describe("", func(f *Field[T]) bool { return !f.Hidden })
}

// CreateSchema describes the body of a POST.
func (t *Table[T]) CreateSchema() Schema {
	s := t.describe("New", func(f *Field[T]) bool { return f.Create })
	if s["additionalProperties"] = false; len(t.required) > 0 {
		s["required"] = t.required
	}
	return s
}

// PatchSchema describes the body of a PATCH.
func (t *Table[T]) PatchSchema() Schema {
	return Schema{"title": t.title() + "Patch", "type": "array", "items": Schema{
		"type": "object", "required": []string{"op", "path"}, "additionalProperties": false,
		"properties": Schema{
			"op":    Schema{"type": "string", "enum": []string{"add", "replace", "remove"}},
			"path":  Schema{"type": "string", "pattern": "^/(" + strings.Join(t.Patchable(), "|") + ")(/.+)?$"},
			"value": Schema{},
		},
	}}
}

func (t *Table[T]) describe(prefix string, include func(*Field[T]) bool) Schema {
	properties := Schema{}
	for i := range t.Fields {
		if f := &t.Fields[i]; include(f) {
			s := SchemaOf(f.Type)
			if f.Since > MinMinor {
				s["x-since"] = VersionString(f.Since)
			}
			properties[f.Name] = s
		}
	}
	return Schema{"title": prefix + t.title(), "type": "object", "properties": properties}
}

// title is the resource's name as a type name: "DeployTemplate".
func (t *Table[T]) title() string {
	var b strings.Builder
	for word := range strings.FieldsSeq(strings.ReplaceAll(t.Resource, "_", " ")) {
		b.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return b.String()
}

// RAIDSchema describes the body of PUT states/raid.
func RAIDSchema() Schema {
	properties, required := Schema{}, []string{}
	for _, f := range diskFields {
		properties[f.name] = Schema{"description": f.help}
		if f.needed {
			required = append(required, f.name)
		}
	}
	disk := Schema{"type": "object", "properties": properties, "required": required}
	return Schema{"type": "object", "properties": Schema{"logical_disks": Schema{"type": "array", "items": disk}}}
}
