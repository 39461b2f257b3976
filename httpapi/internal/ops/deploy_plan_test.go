// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/instance"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

func TestAnInstallerNeedsTheRightsOfWhatItOverrides(t *testing.T) {
	instanceInfo := policy.Must("node:update_instance_info")
	q := instance.Request{Installer: &instance.Installer{}}
	require.Equal(t, []*policy.Rule{instanceInfo}, furtherRules(q, node.Skills{}))
	require.Equal(t, []*policy.Rule{instanceInfo, policy.Must("node:update:driver_info")}, furtherRules(q, node.Skills{Isolates: true}))
	q.Installer.RiskProtectedDisks = true
	require.Equal(t, []*policy.Rule{instanceInfo, policy.Must("node:update:properties")}, furtherRules(q, node.Skills{}))
}
