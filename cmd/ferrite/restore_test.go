// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRestoreNamesWhatTheSettingsLack(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("bare.yaml", []byte("name: c7\n"), 0o600))
	assert.Regexp(t, "^2\n.*--data-dir is missing", transcript("restore b --config bare.yaml"))
	assert.Regexp(t, "^2\n.*typo.yaml: there is no such file", transcript("restore b --config typo.yaml"))
}
