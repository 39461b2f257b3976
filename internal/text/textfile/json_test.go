// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJSONErrorsNameTheLineAndQuoteNothing(t *testing.T) {
	require.NoError(t, CheckJSON([]byte(`{"a": [1, "b"]}`)))
	for text, want := range map[string]string{
		"{\n\"é\": 1 \"b\": 2}": "line 2, character 8: invalid JSON: invalid character after object key:value pair",
		"{\"a\": [\n1":          "line 2, character 1: invalid JSON: unexpected end of JSON input",
		"{'a': 1}":              "line 1, character 2: invalid JSON: invalid character looking for beginning of object key string",
		`{"user": "LAB\admin"}`: "line 1, character 15: invalid JSON: invalid character in string escape code",
		`{"password": trust}`:   "line 1, character 17: invalid JSON: invalid character in literal",
		"":                      "line 1, character 1: invalid JSON: unexpected end of JSON input",
	} {
		require.EqualError(t, CheckJSON([]byte(text)), want, text)
	}
}
