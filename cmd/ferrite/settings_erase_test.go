// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestErasePrioritiesApplyOnlyWhenGiven(t *testing.T) {
	c, err := configOf(t, "--deploy-erase-devices-priority=0", "--clean-step-priority-override=deploy.erase_devices:5")
	require.NoError(t, err)
	require.Equal(t, []string{"deploy.erase_devices:0", "deploy.erase_devices:5"}, c.Policy.CleanPriorities)
}
