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
	"strings"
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
	for _, target := range []string{"CHANGELOG.md", "CHANGELOG-OLD.md", "quirks.txt", "development/DECISIONS.md", "results/README.md"} {
		assert.True(t, linked[target], "the link to %s was dropped", target)
	}
}

// TestPackageKeepsFormerPageNames: the messages of earlier releases, and alerts that were copied from them, still lead to the right page.
func TestPackageKeepsFormerPageNames(t *testing.T) {
	manual := packagedManual(t)
	for former, present := range map[string]string{
		"BACKUP.md":     "guides/BACKUP.md",
		"DISKS.md":      "reference/DATA-FOLDER.md",
		"OPERATIONS.md": "guides/TROUBLESHOOTING.md",
		"SAFETY.md":     "development/SEARCHES.md",
		"config.md":     "reference/config.md",

		"reference/OIDC.md":     "../guides/SIGN-IN.md",
		"reference/VERSIONS.md": "../guides/UPGRADE.md",
	} {
		text, err := fs.ReadFile(manual, former)
		require.NoError(t, err)
		assert.Contains(t, string(text), "]("+present+")", former)
	}
}

// TestReleasedLinksLeadSomewhere: each page and heading that a release has named is in the package, or one link away.
func TestReleasedLinksLeadSomewhere(t *testing.T) {
	manual := packagedManual(t)
	links, err := os.ReadFile("testdata/released-links.txt")
	require.NoError(t, err)

	for line := range strings.Lines(string(links)) {
		if strings.HasPrefix(line, "#") {
			continue
		}

		page, heading, hasHeading := strings.Cut(strings.TrimSpace(line), " ")
		text := pageOrSuccessors(t, manual, page)
		if hasHeading && !strings.Contains(text, "# "+heading+"\n") {
			t.Errorf("%s does not lead to the heading %q", page, heading)
		}
	}
}

// pageOrSuccessors returns the text of a page, or that of the pages to which it has moved.
func pageOrSuccessors(t *testing.T, manual fs.FS, page string) string {
	t.Helper()
	text, err := fs.ReadFile(manual, page)
	if err != nil {
		t.Errorf("%v: name its successor in packaging/former-pages.txt", err)
	}

	list, moved := strings.CutPrefix(string(text), "This page has moved:")
	if !moved {
		return string(text)
	}

	var successors strings.Builder
	for _, m := range linkToFile.FindAllStringSubmatch(list, -1) {
		successors.WriteString(pageOrSuccessors(t, manual, path.Join(path.Dir(page), m[1])))
	}
	return successors.String()
}
