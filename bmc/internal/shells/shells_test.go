// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package shells

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAWrongRowIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shells.yaml")
	for fields, want := range map[string]string{
		`sign: ok`:               "row 1: wanted a vendor, a prompt and a command",
		`command: go, sing: ok`:  "field sing not found",
		"command: go}]\n---\n[{": "one list",
		`command: go}, {vendor: b, command: go, prompt: '\n>'`: "row 2: wanted a prompt in straight double quotes",
		`command: "a\rb"`:                          "texts of one line",
		`command: go, sign: go, escapes: ["\e("]`:  "no part of the prompt or the command",
		`command: go, sign: ok`:                    "wanted escapes",
		`command: go, sign: ok, escapes: [Ctrl-X]`: "wanted escapes",
	} {
		require.NoError(t, os.WriteFile(path, []byte(`[{vendor: a, prompt: "$ ", `+fields+`}]`), 0o600))
		_, err := Read(path)
		require.ErrorContains(t, err, want)
	}
}
