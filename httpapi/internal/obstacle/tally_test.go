// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestALongListOfCausesKeepsTheUsersOwnAndTheCommonOnes(t *testing.T) {
	var tally Tally
	add := func(h node.Hold) { tally.Add(viewer(nil, ""), &node.Node{}, []node.Hold{h}) }
	for i := range 100 {
		add(node.Hold{Kind: node.HoldBatch, Author: "bob", Reason: fmt.Sprint("ticket ", i)})
		add(node.Hold{Kind: node.HoldPower, Reason: fmt.Sprint("no answer from BMC ", i)})
	}
	add(node.Hold{Kind: node.HoldBatch, Author: "ann"})

	list := tally.List("ann")
	require.Len(t, list.Causes, maxCauses)
	assert.Equal(t, 102-maxCauses, list.Omitted)
	assert.Equal(t, "ann", list.Causes[0].Author)
	assert.Equal(t, SharedCause{Cause{Kind: node.HoldPower, Title: "power failure"}, 100}, list.Causes[1])
}
