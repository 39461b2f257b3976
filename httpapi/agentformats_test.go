// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAgentsAreToldThatRawIncludesAPartitionTable(t *testing.T) {
	require.Equal(t, []any{"raw", "gpt"}, agentFormats([]string{"raw"}))
	require.Equal(t, []any{"qcow2"}, agentFormats([]string{"qcow2"}))
	require.Equal(t, []any{"raw", "gpt", "qcow2", "iso"}, agentFormats(nil))
}
