// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/flowplan"
)

func TestAPlanSaysWhatOnlyTheAgentCanSettle(t *testing.T) {
	warnings := func(serial, transport string) []string {
		var l Loss
		erases := &flowplan.Flow{Manual: true, OnDisks: []flowplan.DiskStep{{Work: node.ErasesDisks}}}
		l.addFlow(&node.Node{Hardware: &node.Summary{Serial: serial}}, erases, func() []any {
			return []any{map[string]any{"name": "/dev/sda", "tran": transport}}
		})
		return l.Warnings
	}
	assert.Empty(t, warnings("S1", "sata"))
	assert.Equal(t, []string{"The machine is unconfirmed: it has no serial number to compare with its agent's."}, warnings("", "sata"))
	assert.Equal(t, []string{"A disk is a volume of a SAN. If a node in use has it too, the flow stops before it changes that disk."}, warnings("S1", "fc"))
}
