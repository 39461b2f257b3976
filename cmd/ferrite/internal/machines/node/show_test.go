// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"ferrite/cmd/ferrite/internal/cli/ui"
)

// TestValuesAreShownAsTheyAre: what a user keeps in a node's extra comes back with the same digits.
func TestValuesAreShownAsTheyAre(t *testing.T) {
	const raw = `{"extra": {"serial": 12345678901234567, "asset": 12345678, "text": "0042", "day": "2026-12-18", "share": 0.25, "list": [1000000]}}`
	for form, want := range map[string][]string{
		"yaml":  {"serial: 12345678901234567\n", "asset: 12345678\n", `text: "0042"` + "\n", `day: "2026-12-18"` + "\n", "share: 0.25\n", "- 1000000\n"},
		"json":  {`"serial": 12345678901234567,`, `"text": "0042"`, "1000000\n"},
		"table": {`"serial":12345678901234567`, `"text":"0042"`, "[1000000]"},
	} {
		var node, other bytes.Buffer
		if err := printNode(&node, []byte(raw), form, true); err != nil {
			t.Fatal(err)
		}
		if err := ui.PrintRaw(&other, []byte(raw), form); err != nil {
			t.Fatal(err)
		}
		for _, w := range want {
			if !strings.Contains(node.String(), w) || form != "table" && !strings.Contains(other.String(), w) {
				t.Errorf("%s: wanted %q in\n%s\nand in\n%s", form, w, &node, &other)
			}
		}
	}
}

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
			require.NoError(t, ui.Print(&whole, value, form))
			list := ui.NewSeries(&listed, form)
			require.NoError(t, list.Add(value))
			require.NoError(t, list.End())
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

func TestAnErrorIsShownOnce(t *testing.T) {
	const text = `"the disk is full. Details: after 3 s"`
	var out bytes.Buffer
	require.NoError(t, printNode(&out, []byte(`{"last_error": `+text+`, "maintenance_reason": `+text+`}`), "table", false))
	assert.Regexp(t, `last_error +the disk is full *\n +after 3 s`, out.String())
	assert.Regexp(t, `maintenance_reason +see last_error`, out.String())
}
