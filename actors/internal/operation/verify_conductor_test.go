// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/node"
)

func TestAnUnansweredVerificationNamesItsConductorInACluster(t *testing.T) {
	o := &Op{r: &Runner{}, n: &node.Node{Owner: node.Owner{Name: "c2"}}}
	assert.NotContains(t, o.withConductor(&bmc.Error{}), "c2")

	o.r.HasPeers = func() bool { return true }
	assert.Contains(t, o.withConductor(&bmc.Error{}), "only conductor c2")
	assert.NotContains(t, o.withConductor(&bmc.Error{Auth: true}), "c2")
}
