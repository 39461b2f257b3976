// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cell

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestASpreadsheetsSpellingIsNoEdit(t *testing.T) {
	for _, pair := range [][2]string{
		{"007", "7"},
		{"1.10", "1.1"},
		{"1.5", "1,5"},
		{"+49", "49"},
		{"1e3", "1000"},
		{"12E4", "1.20E+05"},
		{"123456789012", "1,23457E+11"},
		{"12345678901234567890", "12345678901234500000"},
		{"65536", "65,536"},
		{"50%", "50.00%"},
		{"true", "TRUE"},
		{"False", "FALSCH"},
		{"2026-01-05", "1/5/2026"},
		{"2026-01-05", "05.01.26"},
		{"1/5/2026", "01/05/26"},
		{"10-12", "12-Oct"},
		{"1.10", "01. Okt"},
		{"DEC1", "1-Dec"},
		{"$5", "$5.00"},
		{"64", "64.0"},
		{"a b", "a\u00a0b"},
		{"2026-01-05", "46027"},
		{"2026-01-05", "5 Jan 2026"},
		{"(5)", "-5"},
		{"10.100.100.100", "10100100100"},
		{"13:30", "01:30:00 PM"},
		{"2026-01-05T00:00", "1/5/2026"},
		{"=a+b", "#NAME?"},
		{"Zürich", "ZÃ¼rich"},
		{"Łódź", "?ód?"},
	} {
		assert.True(t, Reformatted(pair[0], pair[1]), pair)
	}
	for _, pair := range [][2]string{
		{"7", "007"},
		{"7", "8"},
		{"$5", "$6.00"},
		{"1.1", "1.10"},
		{"1.2", "1.2.3"},
		{"12345678901234567890", "12345678901234567891"},
		{"true", "FALSE"},
		{"", "0"},
		{"2026-01-05", "2026-05-01"},
		{"2026-01-05", "1/6/2026"},
		{"r1-2", "2-Jan"},
		{"10.0.0.1", "10.0.0.2"},
		{"a", "#NAME?"},
		{"Zürich", "Zurich"},
	} {
		assert.False(t, Reformatted(pair[0], pair[1]), pair)
	}
}

func TestAJSONCellMayHaveADecimalCommaUnlessItIsAmbiguous(t *testing.T) {
	assert.Equal(t, []string{"1.5", "1,500", "true", "[1,5]"}, []string{JSON("1,5"), JSON("1,500"), JSON("WAHR"), JSON("[1,5]")})
}

func TestAStampKnowsItsValues(t *testing.T) {
	var written Stamp
	written.Add("rack", "r1")
	written.Add("name", "n1")
	read, err := ParseStamp(written.String())
	require.NoError(t, err)
	assert.Equal(t, []bool{true, true, false}, []bool{read.Has("rack", "r1"), read.Has("name", "n1"), read.Has("name", "r1")})
	for _, text := range []string{"yes", "v1_", written.String() + "x"} {
		_, err := ParseStamp(text)
		assert.Error(t, err, text)
	}
}
