// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"errors"
	"io"
)

// Decoded JSON can take a hundred times the size of its text. These are estimates of the memory, in bytes.
const (
	byteCost   = 5 // in the decoder's growing buffer, and in a string
	valueCost  = 64
	objectCost = 400
	maxMemory  = 512 << 20 // a full recording of log entries counts about two thirds of that

	entryDepth = 2                               // of the lists of exchanges
	maxEntries = maxRecorded/exchangeCost + 1000 // the report and the settings have a few too
)

var errTooLarge = errors.New("it holds more than a recording can")

// meter passes JSON on until its values would need too much memory. A json.Decoder builds none before it has read all.
type meter struct {
	from                   io.Reader
	memory, entries, depth int
	inString, escaped      bool
}

// Read implements io.Reader.
func (m *meter) Read(b []byte) (int, error) {
	n, err := m.from.Read(b)
	for _, c := range b[:n] {
		m.count(c)
		if m.memory > maxMemory || m.entries > maxEntries {
			return 0, errTooLarge
		}
	}
	return n, err
}

func (m *meter) count(c byte) {
	m.memory += byteCost
	switch {
	case m.escaped:
		m.escaped = false
	case c == '"':
		m.inString = !m.inString
	case m.inString:
		m.escaped = c == '\\'
	case c == '{':
		m.depth++
		m.memory += objectCost
	case c == '[':
		m.depth++
		m.memory += valueCost
	case c == '}' || c == ']':
		m.depth--
	case c == ',':
		m.memory += valueCost
		if m.depth == entryDepth {
			m.entries++
		}
	}
}
