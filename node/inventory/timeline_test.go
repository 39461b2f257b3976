// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestTheFirstClaimOfANewNodeIsNoTakeover(t *testing.T) {
	t.Parallel()
	old := &node.Node{Owner: node.Owner{Name: "c1", Epoch: 1}, Created: 7, Rev: 7}
	next := &node.Node{Owner: node.Owner{Name: "c2", Epoch: 2}}
	var record TimelineRecord
	record.takeover(old, next)
	assert.Empty(t, record.Events)
	old.Rev++
	record.takeover(old, next)
	assert.Len(t, record.Events, 1)
}

func TestAReadingAfterACorrectionClaimsNoRecovery(t *testing.T) {
	t.Parallel()
	corrected := &node.Node{PowerState: node.PowerOff, SyncFails: 1}
	var record TimelineRecord
	record.bmc(corrected, &node.Node{PowerState: node.PowerOff}, node.SyncSample{State: node.PowerOff})
	assert.Equal(t, []TimelineEvent{{Kind: EventBMC, Text: "power sync: the BMC confirms the recorded state"}}, record.Events)
}
