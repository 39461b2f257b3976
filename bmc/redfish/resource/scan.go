// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/go-json-experiment/json/jsontext"
)

const maxDepth = 64

var (
	byteOrderMark = []byte("\xef\xbb\xbf")
	lenient       = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}
)

// Scanner finds the state of a system without allocating. The zero value is ready for use.
type Scanner struct {
	in      bytes.Buffer
	decoder jsontext.Decoder

	Rollup       []byte // Status.HealthRollup in the last body
	UUID, Serial []byte // its UUID and SerialNumber
}

// State checks that body is a JSON object and returns its PowerState and Status.Health as they are written, nil where there is no string.
func (s *Scanner) State(body []byte) (power, health []byte, err error) {
	body = bytes.TrimPrefix(body, byteOrderMark)
	s.in, s.Rollup = *bytes.NewBuffer(body), nil
	s.UUID, s.Serial = nil, nil
	d := &s.decoder
	d.Reset(&s.in, lenient...)
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return nil, nil, errors.New("the answer is not a JSON object")
	}
	var names [3][]byte // the current one by depth
	for d.StackDepth() > 0 {
		from := d.InputOffset()
		t, err := d.ReadToken()
		switch {
		case err != nil:
			return nil, nil, fmt.Errorf("the answer is not valid JSON at byte %d", from)
		case d.StackDepth() > maxDepth:
			return nil, nil, fmt.Errorf("wanted JSON of at most %d levels, found more", maxDepth)
		case d.StackDepth() > 2 || t.Kind() != '"':
			continue
		}
		text := body[from:d.InputOffset()]
		text = text[bytes.IndexByte(text, '"')+1 : len(text)-1]
		depth := d.StackDepth()
		switch kind, tokens := d.StackIndex(depth); {
		case kind != '{':
		case tokens%2 == 1:
			names[depth] = text
		case depth == 1 && string(names[1]) == "PowerState":
			power = text
		case depth == 1 && string(names[1]) == "UUID":
			s.UUID = text
		case depth == 1 && string(names[1]) == "SerialNumber":
			s.Serial = text
		case depth == 2 && string(names[1]) == "Status" && string(names[2]) == "Health":
			health = text
		case depth == 2 && string(names[1]) == "Status" && string(names[2]) == "HealthRollup":
			s.Rollup = text
		}
	}
	return power, health, nil
}
