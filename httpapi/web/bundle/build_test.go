// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCommittedBundleEqualsItsSource(t *testing.T) {
	const advice = "httpapi/web/dist is out of date: go run ./httpapi/web/bundle"
	built, err := build("..")
	require.NoError(t, err)
	dist := os.DirFS("../dist")
	names, err := fs.Glob(dist, "*")
	require.NoError(t, err)
	require.Equal(t, slices.Sorted(maps.Keys(built)), names, advice)
	for _, name := range names {
		committed, err := fs.ReadFile(dist, name)
		require.NoError(t, err)
		assert.True(t, bytes.Equal(built[name].Data, committed), "%s: %s", name, advice)
	}
}

func TestFailedBuildNamesTheLineAndKeepsTheBundle(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"src/index.html": {Data: []byte(`<script type="module" src="main.ts"></script>`)},
		"src/main.ts":    {Data: []byte("\nimport './missing';")},
		"dist/old.js":    {},
	}))
	require.ErrorContains(t, run(root), "src/main.ts:2")
	assert.FileExists(t, filepath.Join(root, "dist/old.js"))
}

func TestLibrariesMatchTheirListAndAreCredited(t *testing.T) {
	list, err := os.ReadFile("../third_party/packages.txt")
	require.NoError(t, err)
	notice, err := os.ReadFile("../../../NOTICE")
	require.NoError(t, err)
	for line := range strings.Lines(string(list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		row := strings.Fields(line)
		name := row[0][:strings.LastIndex(row[0], "@")]
		text, err := os.ReadFile(filepath.Join("../third_party", name, "package.json"))
		require.NoError(t, err)
		var manifest struct{ Name, Version, License string }
		require.NoError(t, json.Unmarshal(text, &manifest))
		assert.Equal(t, []string{manifest.Name + "@" + manifest.Version, manifest.License}, row[:2])
		licences, _ := filepath.Glob(filepath.Join("../third_party", name, "LICENSE*"))
		assert.NotEmpty(t, licences, name)
		assert.Contains(t, string(notice), name)
	}
}
