// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJSONErrorsNameLineAndCause(t *testing.T) {
	require.NoError(t, CheckJSON([]byte(`{"a": [1, "b"]}`)))
	for text, want := range map[string]string{
		"{\n\"é\": 1 \"b\": 2}":  "line 2, character 8: invalid JSON: a comma or a closing bracket is missing",
		"[1,\n2,\n]":             "line 3, character 1: invalid JSON: remove the comma",
		"{\"a\": [\n1\n\n":       "line 2: invalid JSON: the text ends before",
		"{'a': 1}":               "straight double quotes",
		"{“a”: 1}":               "straight double quotes",
		"{\n// note\n}":          "line 2, character 1: invalid JSON: JSON has no comments",
		`{"user": "LAB\admin"}`:  `must be written as \\`,
		"{\"a\": \"b,\n\"c\":1}": "line 1, character 10: invalid JSON: a closing quote is missing",
		`{"a" 1}`:                "a colon is missing",
		`{a: 1}`:                 "wanted a key in double quotes",
		`{"a": True}`:            "wanted a string in double quotes",
		`{} {}`:                  "more text follows",
		"{\u00a0}":               "no-break space",
		"":                       "the text ends before",
	} {
		require.ErrorContains(t, CheckJSON([]byte(text)), want, text)
	}
}
