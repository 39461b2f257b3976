// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

var linkToFile = regexp.MustCompile(`\]\(([^):# ]+)[)#]`)

// packagedManual is the manual as the packages install it.
func packagedManual(t *testing.T) fs.FS {
	t.Helper()
	slow.Test(t, "it needs bash")
	contents, err := os.ReadFile("../../packaging/nfpm.yaml")
	require.NoError(t, err)
	require.Contains(t, string(contents), "{src: bin/docs, dst: /usr/share/doc/ferrite,", "the packages take the whole folder")
	dir := filepath.Join(t.TempDir(), "docs")
	script := exec.CommandContext(t.Context(), "bash", "scripts/package-docs", dir)
	script.Dir = "../.."
	out, err := script.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return os.DirFS(dir)
}

func TestPackageHasNoDeadLinks(t *testing.T) {
	manual := packagedManual(t)
	linked := map[string]bool{}
	err := fs.WalkDir(manual, ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(page) != ".md" {
			return err
		}
		text, err := fs.ReadFile(manual, page)
		for _, m := range linkToFile.FindAllStringSubmatch(string(text), -1) {
			target := path.Join(path.Dir(page), m[1])
			linked[target] = true
			_, err := fs.Stat(manual, target)
			assert.NoError(t, err, "%s links to %s", page, m[1])
		}
		return err
	})
	require.NoError(t, err)
	for _, target := range []string{"CHANGELOG.md", "quirks.txt", "development/DECISIONS.md", "results/README.md"} {
		assert.True(t, linked[target], "the link to %s was dropped", target)
	}
}
