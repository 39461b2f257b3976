// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stream

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
)

var filterCases = map[string][3]string{ // Plain, Replay, Live
	"a\x1b]0;title\ab":                       {"ab", "ab", "ab"},
	"a\x1b]52;c;aGk=\x1b\\b":                 {"ab", "ab", "ab"},
	"\x1bP$qm\x1b\\\x1b_G\x1b\\\x1bkt\x1b\\": {},
	"\x1b[21t\x1b[5i\x05":                    {},
	"\u009d0;t\u009c\x9d":                    {"0;t\ufffd", "0;t\ufffd", "0;t\ufffd"},
	"\x1b\x00]0;t":                           {"]0;t", "]0;t", "]0;t"},
	"\x1b]noise\nnext":                       {"\nnext", "\nnext", "\nnext"},
	"\x1b[1;31mgrün\x1b[2;1H":                {"grün\r", "\x1b[1;31mgrün\x1b[2;1H", "\x1b[1;31mgrün\x1b[2;1H"},
	"\x1b[6n\x1b[?1049h":                     {"", "", "\x1b[6n\x1b[?1049h"},
	"\x1b[" + strings.Repeat("1", 99) + "mx": {"x", "x", "x"},
}

func TestFilter(t *testing.T) {
	for in, want := range filterCases {
		for level := range Live + 1 {
			assert.Equal(t, want[level], string((&Filter{Level: level}).Append(nil, []byte(in))), "%q at level %d", in, level)
		}
	}
}

func FuzzFilter(f *testing.F) {
	for in := range filterCases {
		f.Add([]byte(in))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		whole := (&Filter{Level: Replay}).Append(nil, in)
		var records []Record
		for i := range in {
			records = append(records, Record{Data: in[i : i+1]})
		}
		assert.NotRegexp(t, `[^\P{Cc}\t\n]`, string(Text(records)))
		assert.Equal(t, whole, Raw(Sanitize(records)))
		assert.Equal(t, whole, (&Filter{Level: Replay}).Append(nil, whole))
		assert.NotRegexp(t, `\x1b[^\[78DEM()]|[\x{80}-\x{9f}]`, string(whole))
		assert.True(t, utf8.Valid(whole))
	})
}

func TestText(t *testing.T) {
	records := []Record{{Data: []byte("lä\b \bs\r\r\n\n10%\r20")}, {Data: []byte("%")}, {Marker: "a\x1bgap"}, {Data: []byte("$ ")}}
	assert.Equal(t, "ls\n\n10%\n20%\n[ferrite 0001-01-01T00:00:00Z: a gap]\n$\n", string(Text(records)))
}
