// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/slow"
)

func TestPackageHasNoDeadLinks(t *testing.T) {
	slow.Test(t, "it needs bash")
	dir := filepath.Join(t.TempDir(), "docs")
	script := exec.CommandContext(t.Context(), "bash", "scripts/package-docs", dir)
	script.Dir = "../.."
	out, err := script.CombinedOutput()
	require.NoError(t, err, "%s", out)
	contents, err := os.ReadFile("../../packaging/nfpm.yaml")
	require.NoError(t, err)
	packaged := map[string]bool{}
	for _, m := range regexp.MustCompile(`src: bin/docs/([^,]+)`).FindAllSubmatch(contents, -1) {
		files, err := filepath.Glob(filepath.Join(dir, string(m[1])))
		require.NoError(t, err)
		for _, file := range files {
			packaged[file], packaged[filepath.Dir(file)] = true, true
		}
	}
	link, linked := regexp.MustCompile(`\]\(([^):# ]+)[)#]`), map[string]bool{}
	for page := range packaged {
		if filepath.Ext(page) != ".md" {
			continue
		}
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, m := range link.FindAllStringSubmatch(string(text), -1) {
			linked[m[1]] = true
			assert.True(t, packaged[filepath.Join(filepath.Dir(page), m[1])], "%s links to %s", page, m[1])
		}
	}
	for _, target := range []string{"CHANGELOG.md", "quirks.txt", "adr/README.md", "results/README.md"} {
		assert.True(t, linked[target], "the link to %s was dropped", target)
	}
}
