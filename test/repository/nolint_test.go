// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// TestLintExceptionsNameEnabledLinters: an exception for a linter that does not run suggests a check that nobody makes.
func TestLintExceptionsNameEnabledLinters(t *testing.T) {
	text, err := fs.ReadFile(checkout, ".golangci.yml")
	require.NoError(t, err)
	var config struct{ Linters struct{ Enable []string } }
	require.NoError(t, yaml.Unmarshal(text, &config))
	packages, err := ourPackages()
	require.NoError(t, err)
	for _, files := range packages {
		for _, f := range files {
			assert.Empty(t, f.idleExceptions(config.Linters.Enable))
		}
	}
}

func TestPlantedLintExceptions(t *testing.T) {
	for text, want := range map[string][]string{
		"//nolint:errcheck // why":             nil,
		"// a sentence about nolint:gosec":     nil,
		`+ "//nolint:gosec"`:                   nil,
		"//nolint:gosec // why":                {`a_test.go:2:12: "gosec" is not enabled`},
		"// nolint:errcheck, nilnil // why":    {`"nilnil" is not enabled`},
		"//nolint:errcheck,nilnil,gosec":       {`"nilnil" is not enabled`, `"gosec" is not enabled`},
		"//nolint // for all linters, or none": {`"" is not enabled`},
	} {
		packages, _, err := parse(fstest.MapFS{"a_test.go": {Data: []byte("package a\nvar _ = \"\" " + text + "\n")}})
		require.NoError(t, err)
		got := packages[""][0].idleExceptions([]string{"errcheck"})
		require.True(t, slices.EqualFunc(got, want, strings.Contains), "%s: found %q, wanted %q", text, got, want)
	}
}

var lintException = regexp.MustCompile(`^//\s*nolint\b:?([^/]*)`)

// idleExceptions lists the linters that the nolint directives of a file name, and that are not enabled.
func (f source) idleExceptions(enabled []string) (wrong []string) {
	for _, group := range f.ast.Comments {
		for _, c := range group.List {
			directive := lintException.FindStringSubmatch(c.Text)
			if directive == nil {
				continue
			}
			for name := range strings.SplitSeq(directive[1], ",") {
				if name = strings.TrimSpace(name); !slices.Contains(enabled, name) {
					wrong = append(wrong, fmt.Sprintf("%s: %q is not enabled in .golangci.yml: name a linter that is, or remove the directive", f.set.Position(c.Pos()), name))
				}
			}
		}
	}
	return wrong
}
