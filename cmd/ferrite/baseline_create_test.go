// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCreatingABaselineSaysWhetherItHasReplacedOne(t *testing.T) {
	t.Chdir(t.TempDir())
	conductorWithNodes(t, 1)
	for _, want := range []string{"added", "replaced"} {
		require.NoError(t, os.WriteFile("a.yaml", []byte("name: a\nselector: name=n1\nbios: {Motto: "+want+"}\n"), 0o600))
		assert.Contains(t, succeeds(t, "baseline create a.yaml --replace"), want+": a\n")
	}
}
