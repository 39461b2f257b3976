// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestBackupUnitKeepsTheNewest(t *testing.T) {
	unit, err := os.ReadFile("../../packaging/ferrite-backup.service")
	require.NoError(t, err)
	start := regexp.MustCompile(`ExecStart=/usr/bin/ferrite (.*)`).FindStringSubmatch(string(unit))
	command := strings.NewReplacer("${KEEP}", "2", "${STATE_DIRECTORY}", ".").Replace(start[1])
	conductorWithNodes(t, 1)
	t.Chdir(t.TempDir())
	const oldest, older, manual = "ferrite-19900101T000000Z.backup", "ferrite-19910101T000000Z.backup", "ferrite-1980-01-01.backup"
	for _, name := range []string{oldest, older, manual} {
		require.NoError(t, os.WriteFile(name, nil, 0o600))
	}

	assert.Regexp(t, "^2\n.*wanted 1 or more", transcript(command+" --keep 0"))
	assert.Regexp(t, "^1\n.*no backup was written", transcript(command+" --api "+os.Getenv("FERRITE_API")+"/wrong"))
	assert.FileExists(t, oldest)

	assert.Regexp(t, "(?s)^0\n.*1 nodes.*deleted "+oldest+"\n$", transcript(command))
	left, err := filepath.Glob("*")
	require.NoError(t, err)
	assert.Len(t, left, 3)
	assert.Subset(t, left, []string{older, manual})
}
