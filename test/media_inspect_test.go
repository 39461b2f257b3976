// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
)

// Neither a port nor the BMC's address tells which node the inventory belongs to.
func TestInspectionCDNamesItsNode(t *testing.T) {
	t.Parallel()
	b, farm, _ := newMediaSite(t, "--inspector-pre-create-ports=false")
	require.NoError(t, farm.SetFault(0, agents.NoBMCAddress))
	b.request(204, "DELETE", "/v1/ports/"+regexp.MustCompile(`[0-9a-f-]{36}`).FindString(b.request(200, "GET", "/v1/nodes/m/ports", nil)), nil)
	b.move("inspect", "manageable", nil)
	require.Contains(t, b.request(200, "GET", "/v1/nodes/m/ports", nil), b.fleet.MAC(0))
}
