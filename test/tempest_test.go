// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/keystone/keystonetest"
)

// TestTempest runs ironic_tempest_plugin.tests.api as a system admin. Only tests that need Neutron may be skipped.
func TestTempest(t *testing.T) {
	if os.Getenv("TEMPEST") == "" {
		t.Skip("run by make tempest")
	}
	_, k := newKeystoneSite(t)
	dir := t.TempDir()
	fill := strings.NewReplacer("@DIR@", dir, "@KEYSTONE@", k.URL, "@PASSWORD@", keystonetest.Password)
	for _, name := range []string{"tempest.conf", "accounts.yaml"} {
		text, err := os.ReadFile(filepath.Join("testdata/tempest", name))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(fill.Replace(string(text))), 0o600))
	}
	c := exec.CommandContext(t.Context(), python, "-W", "ignore", "-m", "unittest", "discover", "-v", "-s", "ironic_tempest_plugin.tests.api")
	c.Dir, c.Env = dir, []string{"HOME=" + dir, "TEMPEST_CONFIG_DIR=" + dir}
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)

	for _, skip := range regexp.MustCompile(`.*\.\.\. skipped.*`).FindAllString(string(out), -1) {
		t.Log(skip)
		assert.Contains(t, skip, "Neutron")
	}
	summary := regexp.MustCompile(`(?s)Ran (\d+) tests.*`).FindStringSubmatch(string(out))
	require.NotNil(t, summary, "%s", out)
	t.Log(summary[0])
	ran, _ := strconv.Atoi(summary[1])
	assert.Greater(t, ran, 200)
}
