// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// steering has one character of each sort that a terminal obeys.
const steering = "a\x1b[31m\a\r\x7f\u009b\u0085\u202e\u2066\u2028é"

func assertInert(t *testing.T, output string) {
	t.Helper()
	assert.NotRegexp(t, `[\x00-\x09\x0b-\x1f\x7f-\x{9f}\x{202e}\x{2066}\x{2028}]`, output)
}

func TestDocumentsKeepTheirMeaningWithoutSteeringTheTerminal(t *testing.T) {
	for _, text := range []string{steering, "a\u202eb", "two\nlines\u202e\n"} {
		value := map[string]any{"description": text, "extra": map[string]any{text: []any{text}}}
		raw, err := json.Marshal(value)
		require.NoError(t, err)
		for form, unmarshal := range map[string]func([]byte, any) error{"json": json.Unmarshal, "yaml": yaml.Unmarshal} {
			var shown, whole, listed bytes.Buffer
			require.NoError(t, printNode(&shown, raw, form, false))
			require.NoError(t, printValue(&whole, value, form))
			list := newSeries(&listed, form)
			require.NoError(t, list.add(value))
			require.NoError(t, list.end())
			for output, want := range map[*bytes.Buffer]any{&shown: value, &whole: value, &listed: []any{value}} {
				assertInert(t, output.String())
				var got any
				require.NoError(t, unmarshal(output.Bytes(), &got))
				assert.Equal(t, want, got)
			}
		}
		var table bytes.Buffer
		require.NoError(t, printNode(&table, raw, "table", false))
		assertInert(t, table.String())
	}
}

func TestNoErrorSteersTheTerminal(t *testing.T) {
	for _, args := range [][]string{
		{"node", "enroll", "--file", steering},
		{"node", "deploy", "n1", "--image", "http://127.0.0.1:1/a", "--config-drive", steering},
		{"config", "check", "--config", steering},
		{"node", "list", "--" + steering},
	} {
		var out, errOut bytes.Buffer
		assert.NotZero(t, run(args, &out, &errOut))
		assert.Contains(t, errOut.String(), `a\x1b[31m\a`)
		assertInert(t, out.String()+errOut.String())
	}
}
