// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/gate"
)

func TestOnlyTheMaintenanceOfAPowerFailureEndsByItself(t *testing.T) {
	ends := func(n node.Node) string {
		return Explain(Protection{Kind: gate.Maintenance, Via: gate.Own, Of: &n}, true).Ends
	}
	assert.Contains(t, ends(node.Node{Maintenance: true, Fault: node.FaultPower}), "ends by itself")
	assert.NotContains(t, ends(node.Node{Maintenance: true}), "ends by itself")
}

func TestAPowerFailureIsExplainedWithoutIronicsAccount(t *testing.T) {
	n := &node.Node{Maintenance: true, Fault: node.FaultPower, MaintenanceReason: "During sync_power_state, max retries exceeded"}
	assert.Equal(t, "The node is in maintenance, because its power could not be read or restored.",
		Explain(Protection{Kind: gate.Maintenance, Via: gate.Own, Of: n}, true).Reason)
}

func TestALongReasonIsCutBetweenWords(t *testing.T) {
	n := &node.Node{Maintenance: true, MaintenanceReason: strings.Repeat("broken ", 100)}
	assert.Regexp(t, `^Its reason begins with "(broken )+broken"\.$`, Detail(n, gate.Maintenance))
}
