// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

var someErasures = []*client.Erasure{
	{NodeUUID: "aaaaaaaa-1", NodeName: "n1", Result: "partial", Former: client.Tenant{InstanceName: "=1+1"}, Disks: []client.ErasureDisk{
		{Serial: "D1", Result: "erased", Method: "x;=2\x1b[2J"}, {Serial: "D2", Result: "missed"},
	}},
	{NodeUUID: "bbbbbbbb-2", NodeName: "n1", CurrentName: "n2", Result: "failed"},
}

func TestErasuresHaveARowForEachDiskAndStayText(t *testing.T) {
	var sheet, table strings.Builder
	require.NoError(t, writeErasureSheet(&sheet, someErasures))
	require.NoError(t, printErasures(&table, someErasures))
	for _, text := range []string{sheet.String(), table.String()} {
		assert.Equal(t, 4, strings.Count(text, "\n"), text)
		assert.NotContains(t, text, "\x1b")
	}
	assert.Contains(t, sheet.String(), ",'=1+1,")
	assert.NotContains(t, sheet.String(), ";=")
	assert.Regexp(t, `(?s)n1 \(aaaaaaaa\).*n1 \(bbbbbbbb\)`, table.String())
}

func TestATargetWithoutAnErasureFails(t *testing.T) {
	require.NoError(t, checkRecorded([]string{"n1", "n2", "d2"}, someErasures))
	require.EqualError(t, checkRecorded([]string{"n1", "n3", "n4"}, someErasures), "no erasure was found for n[3-4]")
}
