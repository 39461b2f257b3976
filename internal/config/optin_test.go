// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOptInSettingAppliesOnlyWhenGiven(t *testing.T) {
	var limits struct {
		Deploy int `setting:"max_concurrent_deploy"`
		Clean  int `setting:"max_concurrent_clean"`
	}
	given, err := Load(nil, []string{"FERRITE_MAX_CONCURRENT_DEPLOY=250"})
	require.NoError(t, err)
	given.Fill(&limits)
	require.Equal(t, 250, limits.Deploy)
	require.Zero(t, Complete(limits).Clean)
	live, _ := Changed(defaults(), given)
	require.Equal(t, []string{"max_concurrent_deploy"}, live)
}
