// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stream

import (
	"bytes"
	"iter"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// maxLine is the length in bytes at which a line is wrapped.
const maxLine = 4096

// Line is one line of plain text.
type Line struct {
	Time time.Time `json:"time,omitzero"` // of its last character
	Text string    `json:"text"`
}

// Lines yields the plain text of records, and whether each line is a marker. A backspace erases. Text after a lone carriage
// return starts a new line, so that a search still finds what it overwrote.
func Lines(records []Record) iter.Seq2[Line, bool] {
	return func(yield func(Line, bool) bool) {
		var text, line []byte
		var at time.Time
		filter, returned := Filter{Level: Plain}, false
		flush := func() bool {
			done := Line{at, string(bytes.TrimRight(line, " "))}
			line, returned = line[:0], false
			return yield(done, false)
		}
		for _, r := range records {
			if r.Marker != "" && (len(line) > 0 && !flush() || !yield(Line{r.Time, Printable(r.Marker)}, true)) {
				return
			}
			text = filter.Append(text[:0], r.Data)
			for _, c := range text {
				switch c {
				case '\r':
					returned = len(line) > 0
				case '\b':
					_, size := utf8.DecodeLastRune(line)
					line = line[:len(line)-size]
				case '\n':
					if at = r.Time; !flush() {
						return
					}
				default:
					if (returned || len(line) >= maxLine && utf8.RuneStart(c)) && !flush() {
						return
					}
					line, at = append(line, c), r.Time
				}
			}
		}
		if len(line) > 0 {
			flush()
		}
	}
}

// Printable replaces control characters with spaces.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, s)
}
