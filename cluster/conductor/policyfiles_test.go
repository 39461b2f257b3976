// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy"
	"ferrite/internal/openstack/keystone/keystonetest"
)

func TestAReloadWithoutKeystoneKeepsThePolicy(t *testing.T) { // A1
	without := settings(t)
	cfg := without
	cfg.AuthStrategy = "keystone"
	k := &cfg.Keystone
	k.AuthURL, k.User, k.Password, k.Project = keystonetest.Start(t).URL, "service@service", keystonetest.Password, "service"
	k.PolicyFiles.Entries = map[string]policy.Entry{"baremetal:node:get": {File: "policy.yaml", Value: "!"}}
	c := start(t, cfg)

	require.NoError(t, c.Reload(without))
	assert.Equal(t, k.PolicyFiles, c.policyFiles())
}
