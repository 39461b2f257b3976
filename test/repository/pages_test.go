// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestNamedPagesExist: a user whom a message, the dashboard, a unit or an alert sends to a page of the manual finds it.
func TestNamedPagesExist(t *testing.T) {
	wrong, err := missingPages(checkout)
	require.NoError(t, err)
	for _, w := range wrong {
		t.Error(w)
	}
}

func TestPlantedPageNames(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	got, err := missingPages(fstest.MapFS{
		"CHANGELOG.md":          file(""),
		"docs/guides/BACKUP.md": file("docs/GONE.md is left to the test of links"),
		"a.go":                  file(`"see docs/guides/BACKUP.md, BACKUP.md, CHANGELOG.md, docs/BACKUP.md or FIRST-GONE.md" + name + ".md"`),
		"a_test.go":             file("docs/PLANTED.md"),
		"packaging/a.service":   file("file:///usr/share/doc/ferrite/guides/BACKUP.md file:///usr/share/doc/ferrite/BACKUP.md"),
		"httpapi/web/src/a.ts":  file("docs/reference/gone.md#here"),
	})
	require.NoError(t, err)
	assert.Equal(t, []string{
		"a.go: names docs/BACKUP.md, which is not there",
		"a.go: names FIRST-GONE.md, which is not there",
		"httpapi/web/src/a.ts: names docs/reference/gone.md, which is not there",
		"packaging/a.service: names doc/ferrite/BACKUP.md, which is not there",
	}, got)
}

// pageName matches a page by its path in the checkout or in a package, or by its upper-case name alone.
var pageName = regexp.MustCompile(`\b(?:(?:docs|doc/ferrite)/([\w/-]+\.md)|[A-Z][A-Z0-9-]+\.md)\b`)

// missingPages finds the pages that the product names and the manual lacks.
func missingPages(tree fs.FS) (wrong []string, err error) {
	err = eachMatch(tree, isShipped, func(name, text string) {
		if !strings.Contains(text, ".md") {
			return
		}
		for _, m := range pageName.FindAllStringSubmatch(text, -1) {
			places := []string{"docs/" + m[1]}
			if m[1] == "" {
				places = []string{m[0], "docs/*/" + m[0]}
			}
			if !anyExists(tree, places) {
				wrong = append(wrong, name+": names "+m[0]+", which is not there")
			}
		}
	})
	return wrong, err
}

// isShipped reports whether users can see the text of a file. Tests are left out, because they make up names.
func isShipped(name string) bool {
	if path.Ext(name) == ".go" {
		return !strings.HasSuffix(name, "_test.go")
	}
	return strings.HasPrefix(name, "packaging/") || strings.HasPrefix(name, "httpapi/web/src/")
}

func anyExists(tree fs.FS, patterns []string) bool {
	for _, pattern := range patterns {
		if found, err := fs.Glob(tree, pattern); err == nil && len(found) > 0 {
			return true
		}
	}
	return false
}
