// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// checkSettings runs "ferrite config check" and returns all that it reports.
func checkSettings(t *testing.T, args ...string) (string, error) {
	t.Helper()
	var out bytes.Buffer
	c := newRoot()
	c.SetOut(&out)
	c.SetErr(&out)
	c.SetArgs(append([]string{"config", "check", "--config=", "--data-dir", t.TempDir()}, args...))
	c.SilenceErrors = false
	err := c.Execute()
	return out.String(), err
}

func TestConfigCheckRefusesWhatTheStartRefuses(t *testing.T) {
	dir, keyless := t.TempDir(), t.TempDir()
	junk := filepath.Join(dir, "cluster.key")
	require.NoError(t, os.WriteFile(junk, []byte("pci_devices:\n\t- tab\n"), 0o600))
	require.NoError(t, os.Mkdir(filepath.Join(keyless, "log"), 0o700))
	const keystone = "--auth-strategy keystone --keystone-authtoken-auth-url http://127.0.0.1:1 --keystone-authtoken-username u " +
		"--keystone-authtoken-password p --keystone-authtoken-project-name p"
	for args, want := range map[string]string{
		"--inspector-hooks accelerators --inspector-known-accelerators " + junk:          "inspector.known_accelerators",
		"--inspector-hooks accelerators --inspector-known-accelerators " + junk + ".not": "inspector.known_accelerators",
		keystone + " --keystone-authtoken-cafile " + junk:                                "keystone_authtoken.cafile",
		"--data-dir " + dir:     "cluster key file",
		"--data-dir " + keyless: "cluster.key is missing",
		"--ui-place extra.site": "ui_place",
	} {
		out, err := checkSettings(t, strings.Fields(args)...)
		require.ErrorAs(t, err, new(cmdutil.UsageError), args)
		assert.Contains(t, out, want)
	}
	_, err := checkSettings(t, strings.Fields(keystone)...)
	require.NoError(t, err)
}

func TestConfigCheckFailsForARestrictionWithoutEffect(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ironic.conf")
	require.NoError(t, os.WriteFile(file, []byte("[api]\napi_workers = 4\ndisallowed_enrollment_boot_modes = bios\n"), 0o600))
	out, err := checkSettings(t, "--config", file)
	require.ErrorAs(t, err, new(cmdutil.UsageError))
	assert.Contains(t, out, "line 3: api.disallowed_enrollment_boot_modes is a restriction")
	assert.NotContains(t, out, "ok:")
}
