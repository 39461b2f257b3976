// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// releaseCheck runs scripts/release-check with a make that fails for the target qemu, and does nothing else.
func releaseCheck(t *testing.T, parts ...string) (status int, output, logs string) {
	t.Helper()
	fakeMake, logs := filepath.Join(t.TempDir(), "make"), t.TempDir()
	require.NoError(t, os.WriteFile(fakeMake, []byte("#!/bin/sh\necho \"made $1\"\n[ \"$1\" != qemu ]\n"), 0o700))
	script := exec.CommandContext(t.Context(), "../../scripts/release-check", parts...)
	script.Env = append(os.Environ(), "MAKE="+fakeMake, "LOGS="+logs)
	out, err := script.CombinedOutput()
	require.NotNil(t, script.ProcessState, "%v", err)
	return script.ProcessState.ExitCode(), string(out), logs
}

func TestTheReleaseCheckGoesOnAfterAFailure(t *testing.T) {
	makefile, err := fs.ReadFile(checkout, "Makefile")
	require.NoError(t, err)
	status, output, logs := releaseCheck(t)
	assert.Equal(t, 1, status)
	rows := regexp.MustCompile(`(?m)^(\S+) +(passed|FAILED) +\d+ +(\S+)$`).FindAllStringSubmatch(output, -1)
	require.Len(t, rows, 14, output)
	for _, row := range rows {
		part, result, file := row[1], row[2], row[3]
		assert.Equal(t, part == "qemu", result == "FAILED", part)
		assert.Regexp(t, "(?m)^"+part+":", string(makefile), "a part is a target")
		assert.Equal(t, logs, filepath.Dir(file))
		log, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.Equal(t, "made "+part+"\n", string(log))
	}
}

func TestTheReleaseCheckRunsInParts(t *testing.T) {
	status, output, _ := releaseCheck(t, "manual,browser")
	assert.Zero(t, status)
	assert.Regexp(t, `LOG\nmanual +passed .*\nbrowser +passed .*\n$`, output)

	status, output, logs := releaseCheck(t, "manual", "browse")
	assert.Equal(t, 2, status)
	assert.Contains(t, output, `There is no part "browse"`)
	assert.NoFileExists(t, filepath.Join(logs, "manual.log"), "nothing runs before all names are checked")
}
