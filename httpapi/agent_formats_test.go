// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAgentsAreToldThatRawIncludesAPartitionTable(t *testing.T) {
	require.Equal(t, []string{"raw", "gpt"}, agentFormats([]string{"raw"}))
	require.Equal(t, []string{"qcow2"}, agentFormats([]string{"qcow2"}))
	require.Equal(t, []string{"raw", "gpt", "qcow2", "iso"}, agentFormats(nil))
}
