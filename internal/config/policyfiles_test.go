// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPolicyThatIsNotReadIsNamed(t *testing.T) {
	absent := filepath.Join(t.TempDir(), "absent")
	for _, row := range []struct {
		line, beside       string
		failures, warnings int
	}{
		{"", "policy.json", 0, 0},
		{"", "policy.yml", 0, 1},
		{"policy_file = policy.yml", "policy.yml", 0, 0},
		{"policy_file = policy.yaml", "policy.json", 0, 2},
		{"policy_dirs = rules", "other", 0, 1},
		{"policy_file = etc/p.yaml", "p.yaml", 1, 0},
		{"policy_file = " + absent, "other", 1, 0},
		{"policy_dirs = " + absent, "other", 1, 0},
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, row.beside), nil, 0o600))
		c, err := Load(nil, nil, File{Name: filepath.Join(dir, "ironic.conf"), Text: []byte("[oslo_policy]\n" + row.line)})
		require.NoError(t, err)

		failures, warnings := c.UnreadPolicy()
		assert.Len(t, failures, row.failures, row)
		assert.Len(t, warnings, row.warnings, row)
	}
}

func TestASlipInAPolicySwitchOnlyWarns(t *testing.T) {
	c, err := Load(nil, nil, File{Name: "ironic.conf", Text: []byte("[oslo_policy]\nenforce_scope = False # x")})
	require.NoError(t, err)
	assert.Empty(t, c.Unenforced())
	assert.Len(t, c.Losses(), 1)
	assert.True(t, c.Bool("oslo_policy.enforce_scope"))
}
