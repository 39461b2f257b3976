// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

func TestOnlyItsOwnDeploymentBorrowsTheAddressOfAnInstance(t *testing.T) {
	ofNode, ofInstance := map[string]any{"of": "node"}, map[string]any{"of": "instance"}
	for name, c := range map[string]struct {
		node node.Node
		want map[string]any
	}{
		"deployment":         {node.Node{ProvisionState: node.WaitCallBack}, ofInstance},
		"the node's own":     {node.Node{ProvisionState: node.WaitCallBack, NetworkData: ofNode}, ofNode},
		"chosen by a lessee": {node.Node{ProvisionState: node.WaitCallBack, Lessee: "tenant"}, nil},
		"cleaning":           {node.Node{ProvisionState: node.CleanWait}, nil},
	} {
		c.node.InstanceInfo = map[string]any{hostaddr.InstanceKey: ofInstance}
		assert.Equal(t, c.want, networkOfCD(&c.node), name)
	}
}
