// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode"

	"ferrite/persistence"
)

func tooMany(parts int) error {
	return fmt.Errorf("%w: it has %d parts, wanted at most %d", persistence.ErrTooBig, parts, maxParts)
}

// tooBig names the largest part of a change that does not fit into one log entry, by stored size: a secret takes a third more there than as
// text. The records come first, since notifications repeat what is in them.
func tooBig(size int, puts []EntryPut) error {
	most, records, of := 0, 0, persistence.Key{}
	var record []byte
	for _, p := range puts {
		records += len(p.Data)
		if len(p.Data) > most {
			most, of, record = len(p.Data), p.Key, p.Data
		}
	}
	text := fmt.Sprintf("it takes %d KB", kilobytes(size))
	if kilobytes(size-records) > 1 {
		text += " with its notifications"
	}
	text += fmt.Sprintf(", wanted at most %d KB", kilobytes(MaxEntry))
	if record == nil {
		return fmt.Errorf("%w: %s", persistence.ErrTooBig, text)
	}
	text += fmt.Sprintf("; %s %s takes %d KB", of.Kind.Info().Name, of.ID, kilobytes(most))
	value, _ := parseValue(of, record) // it has just been encoded
	if name, size := largest(value.body); name != "" {
		text += fmt.Sprintf(", %d KB of them %s", kilobytes(size), name)
		if name == "instance_info/configdrive" {
			text += " (give it as a http(s) URL, or with the request to deploy once every conductor is upgraded)"
		}
	}
	return fmt.Errorf("%w: %s", persistence.ErrTooBig, text)
}

func kilobytes(n int) int { return (n + 1<<10 - 1) >> 10 }

// largest names the largest member of a stored record, as the API calls it; of an object the largest one in it. "" = the record is
// no object.
func largest(data []byte) (name string, size int) {
	var members map[string]json.RawMessage
	if json.Unmarshal(data, &members) != nil {
		return "", 0
	}
	for k, v := range members {
		if len(v) > size || len(v) == size && k < name {
			name, size = k, len(v)
		}
	}
	if name == "" {
		return "", 0
	}
	var inner map[string]json.RawMessage
	within, most := "", 0
	if json.Unmarshal(members[name], &inner) == nil {
		for k, v := range inner {
			if len(v) > most || len(v) == most && k < within {
				within, most = k, len(v)
			}
		}
	}
	name = snake(name)
	if 2*most > size {
		return name + "/" + within, most
	}
	return name, size
}

// snake is the API's spelling of a Go field's name.
func snake(name string) string {
	var b strings.Builder
	before := '_'
	for _, r := range name {
		if unicode.IsUpper(r) && unicode.IsLower(before) {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToLower(r))
		before = r
	}
	return b.String()
}
