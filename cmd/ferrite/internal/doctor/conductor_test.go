// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFirmwareWorkIsNotReportedAsNothingUnderWay(t *testing.T) {
	e := &examination{fleet: &fleetSummary{FirmwareWork: 1, FirmwareNodes: []troubledNode{{Name: "r07n02"}}}}
	e.operations()
	require.Len(t, e.findings, 1)
	assert.Equal(t, "under way on 1 node: r07n02", e.findings[0].Found)
}
