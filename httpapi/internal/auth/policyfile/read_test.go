// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policyfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func saved(t *testing.T, text string) []string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "policy.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return []string{path}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	for _, text := range []string{"", "{}", "{}\r\n", "\uFEFF", "# a: b\r\n\r\n", "---\n# nothing\n", "null", "[]"} {
		entries, err := Read(saved(t, text))
		require.NoError(t, err, "%q", text)
		assert.Empty(t, entries, "%q", text)
	}

	for _, c := range []struct {
		text string
		want any
	}{
		{"\uFEFF\"a:b\": \"role:x\"\r\n", "role:x"},
		{"---\na:b: role:x\r\n  or role:y # why\r\n...\n", "role:x or role:y"},
		{"\uFEFF{\r\n\t\"a:b\": \"role:x\\/y\"\r\n}", "role:x/y"},
		{`{"a:b": "role:x",}`, "role:x"},
		{"a:b: '@'\na:b: '!'\n", "!"},
		{"x: &x role:x\na:b: *x\n", "role:x"},
		{`a:b: ""`, ""},
		{`{"a:b": ""}`, ""},
		{`{"a:b": "!"}`, "!"},
		{`{"a:b": []}`, [][]string{}},
		{`{"a:b": [["role:x", "role:y z"], [], "@"]}`, [][]string{{"role:x", "role:y z"}, {}, {"@"}}},
		{"a:b: !\n", nil},
		{"a:b:\n", nil},
		{"a:b: false\n", nil},
		{"a:b: {role: x}\n", nil},
		{"a:b: &x [*x]\n", nil},
	} {
		entries, err := Read(saved(t, c.text))
		require.NoError(t, err, "%q", c.text)
		require.Contains(t, entries, "a:b", "%q", c.text)
		assert.Equal(t, c.want, entries["a:b"].Value, "%q", c.text)
	}
}

func TestUnusableFiles(t *testing.T) {
	for text, want := range map[string]string{
		"a: b\nc: @\n":      "line 2",
		"a = b\n":           "wanted lines like",
		"- a\n":             "wanted lines like",
		"<<: {a: b}\n":      "name of a rule",
		"a: b\n---\nc: d\n": "first document",

		"a: &x " + strings.Repeat("y", 4000) + "\nb: [" + strings.Repeat("*x, ", 300) + "]": "bytes",
	} {
		_, err := Read(saved(t, text))
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, err, "policy.yaml")
	}
}
