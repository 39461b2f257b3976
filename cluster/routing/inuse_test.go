// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/cluster"
	"ferrite/cluster/command"
	"ferrite/node"
)

func TestNoMachineIsMarkedBesideAConductorThatWouldEraseIt(t *testing.T) {
	free, marked := &node.Node{}, &node.Node{Retired: true, RetiredReason: node.InUsePrefix + "database"}
	for other, waits := range map[cluster.Member]bool{{NewerNames: "-a"}: false, {}: true, {Draining: true}: false, {Group: "elsewhere"}: false} {
		other.Name = "c2"
		p := &Placement{self: "c1"}
		p.Set(cluster.NewView(1, []cluster.Member{{Name: "c1", NewerNames: "-a"}, other}))
		assert.Equal(t, waits, errors.Is(p.refuseMark(marked, "", node.CreateNode{Node: marked}), command.ErrOlderOwner), "%+v", other)
		assert.Equal(t, waits, errors.Is(p.refuseMark(free, "", node.UpdateNode{Want: marked}), command.ErrOlderOwner), "%+v", other)
		assert.NoError(t, p.refuseMark(free, "", node.CreateNode{Node: free}))
		assert.NoError(t, p.refuseMark(marked, "", node.UpdateNode{Want: marked}))
	}
}
