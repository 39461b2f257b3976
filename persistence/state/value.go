// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"fmt"

	"ferrite/persistence"
	"ferrite/persistence/datadir"
)

// The first byte of a record's value is its format (L1). Raise it when a reader of the present format would misread
// the new one; an added field does not need that. A new format needs a row in the test's storedForms.
const (
	valueVersionPlain = 1 // JSON with Go's field names follows
	valueVersionRefs  = 2 // a line with references to large values follows, and then that JSON
	valueVersionTyped = 3 // a node follows in format 1 or 2, with typed fields that an older reader would drop
	valueVersion      = valueVersionTyped
)

// storedValue is an encoded value in its parts. They share its memory.
type storedValue struct {
	typed   bool   // it is a node in the typed form (typedinfo.go)
	hasRefs bool   // it has format 2
	refs    []byte // JSON of the references to large values; kinds of plain bytes have none
	body    []byte // JSON, or the plain bytes
}

// parseValue takes an encoded value apart. No other code may depend on where the parts lie.
func parseValue(k persistence.Key, data []byte) (storedValue, error) {
	if !k.Kind.Known() {
		return storedValue{}, fmt.Errorf("record %d/%s: unknown kind: %w", k.Kind, k.ID, datadir.ErrNewer)
	}

	var v storedValue
	if k.Kind == persistence.KindNode {
		data, v.typed = bytes.CutPrefix(data, []byte{valueVersionTyped})
	}
	switch {
	case len(data) == 0:
		return storedValue{}, fmt.Errorf("%s %s: the record is empty", k.Kind.Info().Name, k.ID)
	case data[0] > valueVersionRefs:
		return storedValue{}, fmt.Errorf("%s %s: format %d, this one knows up to %d: %w",
			k.Kind.Info().Name, k.ID, data[0], valueVersion, datadir.ErrNewer)
	}

	v.hasRefs = data[0] == valueVersionRefs
	v.body = data[1:]
	if v.hasRefs && forms[k.Kind].open != nil {
		v.refs, v.body, _ = bytes.Cut(v.body, []byte{'\n'})
	}
	return v, nil
}

// appendHead appends all that precedes the body.
func (v storedValue) appendHead(b []byte) []byte {
	if v.typed {
		b = append(b, valueVersionTyped)
	}
	if !v.hasRefs {
		return append(b, valueVersionPlain)
	}

	b = append(b, valueVersionRefs)
	if v.refs == nil {
		return b
	}
	b = append(b, v.refs...)
	return append(b, '\n')
}

// hasRefs reports whether an encoded value has format 2.
func hasRefs(k persistence.Key, data []byte) bool {
	v, err := parseValue(k, data)
	return err == nil && v.hasRefs
}
