// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestValuesStayAsTheyAreWritten(t *testing.T) {
	b, err := readFile("-", strings.NewReader("\uFEFFname: 010\r\nselector: model=C100\r\nfirmware:\r\n- component: bios\r\n  version: 2.10\r\n"+
		"  also_accept: [1.0, 0x1F, 1e3, 2024-01-02]\r\nbios: {Turbo: Off, Delay: 007, Mode: null, Tag: ''}\r\n"))
	require.NoError(t, err)
	assert.Equal(t, client.Baseline{
		Name: "010", Selector: "model=C100", BIOS: map[string]string{"Turbo": "Off", "Delay": "007", "Mode": "null", "Tag": ""},
		Firmware: []client.BaselineComponent{{Component: "bios", Version: "2.10", AlsoAccept: []string{"1.0", "0x1F", "1e3", "2024-01-02"}}},
	}, b)
}

func TestAWrittenFileIsReadBack(t *testing.T) {
	b := client.Baseline{
		Name: "a", Selector: `!r1n1 model="it's"`, BIOS: map[string]string{"a: #b": "\x1b[2J\\", "C": ""},
		Firmware: []client.BaselineComponent{{Component: "nic:*", Device: "CX6", Count: 2, Version: "2.10", AlsoAccept: []string{"2.1"}, URL: "file:///a", Checksum: "00", Source: "local"}},
	}
	b.Firmware[0].Targets, b.Firmware[0].Parameters = &[]string{}, map[string]any{"ForceUpdate": true}
	b.Firmware[0].ShutDownFirst = new(false)
	var file strings.Builder
	require.NoError(t, writeFile(&file, b))
	assert.NotContains(t, file.String(), "\x1b")
	asJSON, err := json.MarshalIndent(b, "", "\t")
	require.NoError(t, err)
	for _, text := range []string{file.String(), string(asJSON)} {
		again, err := parseFile([]byte(text))
		require.NoError(t, err)
		assert.Equal(t, b, again)
	}
}

func TestMistakesAreNamedWithTheirLines(t *testing.T) {
	const head = "name: a\nselector: r1*\n"
	for text, want := range map[string]string{
		"# nothing\n":                    "it is empty",
		"name: a\n":                      "selector is missing",
		"name: a\nselector: !r1n1 r1*\n": "line 2: put quotes",
		"name: a\nselector: *\n":         "put quotes around a value that begins with *",
		head + "firmware:\n- component: bios\n  versions: [1]\n": `line 5: unknown key "versions"`,
		head + "firmware:\n- component: bios\n  version: [1]\n":  "line 5: wanted one value",
		head + "firmware:\n- component: bios\n  version: “1”\n":  "line 5: “1” has typographic quotes",
		head + "firmware:\n  bios: 1\n":                          "line 4: wanted a list",
		head + "bios:\n  A: 1\n  A: 2\n":                         "line 5: A is in line 4 too",
		head + "bios:\n  A:\n":                                   "line 4: A has no value",
		head + "---\n" + head:                                    "a second baseline",
	} {
		_, err := parseFile([]byte(text))
		require.ErrorContains(t, err, want, text)
	}
}
