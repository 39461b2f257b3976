// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy"
	"ferrite/internal/config"
)

func TestPolicyFilesBesideIronicsFile(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "policy.d"), 0o700))
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	main := write("policy.json", `{"a": "@", "b": "role:x or"}`)
	write("policy.d/1.yaml", "a: role:first")
	last := write("policy.d/2.yaml", "a: rule:missing")
	write("policy.d/.2.yaml.swp", "\x00")

	c := &cobra.Command{Use: "x"}
	Bind(c)
	require.NoError(t, c.ParseFlags(nil))
	s, err := config.Load(c.Flags(), nil, config.File{Name: filepath.Join(dir, "ironic.conf"), Text: []byte(`[DEFAULT]
auth_strategy = keystone
[keystone_authtoken]
auth_url = http://127.0.0.1:5000
username = ironic
password = secret
project_name = service
[oslo_policy]
enforce_new_defaults = false
enforce_scope = false
`)})
	require.NoError(t, err)

	cfg, err := Conductor(s, version)
	require.NoError(t, err)
	files := cfg.Keystone.PolicyFiles
	assert.Equal(t, map[string]policy.Entry{"a": {File: last, Value: "rule:missing"}, "b": {File: main, Value: "role:x or"}}, files.Entries)
	assert.True(t, files.OldDefaults && files.AnyScope)

	failures, warnings := PolicyFindings(s)
	assert.Len(t, failures, 1)
	assert.Len(t, warnings, 1)

	broken := write("policy.yaml", "a: [")
	_, err = Conductor(s, version)
	require.ErrorContains(t, err, broken)
}
