// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"testing"

	"github.com/evanw/esbuild/pkg/api"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestDashboardModel runs the unit tests of httpapi/web/src/model in the browser, so that they need no Node.js.
func TestDashboardModel(t *testing.T) {
	if testing.Short() || os.Getenv("FERRITE_BIN") == "" {
		t.Skip(`run by "make browser"`)
	}
	built := api.Build(api.BuildOptions{
		EntryPoints: []string{"../../httpapi/web/testdata/model/index.ts"}, Bundle: true, Format: api.FormatIIFE, GlobalName: "suite",
	})
	require.Empty(t, built.Errors)

	results := eval[map[string]string](browse(t, "about:blank"), "(() => { %s; return suite.results })()", built.OutputFiles[0].Contents)
	require.NotEmpty(t, results)
	for name, failure := range results {
		assert.Empty(t, failure, name)
	}
}
