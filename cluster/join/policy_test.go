// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
)

func TestANewcomerGetsThePolicyInForce(t *testing.T) {
	files := policy.Files{Entries: map[string]policy.Entry{"a": {Value: "role:x"}, "b": {Value: [][]string{{}, {"@"}}}, "broken": {}}}
	g, err := inherit(map[string]string{policyFile: "beside.yaml", "oslo_policy.policy_dirs": "more"}, "127.0.0.1", Host{"c2", "127.0.0.2"})
	require.NoError(t, err)
	assert.NotContains(t, g.Settings, "oslo_policy.policy_dirs")

	passOnPolicy(&g, files)
	dir := t.TempDir()
	require.NoError(t, writeHost(dir, dir, "", g.Settings, g.Files))

	entries, err := httpapi.ReadPolicyFiles([]string{filepath.Join(dir, "policy.json")})
	require.NoError(t, err)
	assert.Equal(t, files.Digest(), policy.Files{Entries: entries}.Digest())
}
