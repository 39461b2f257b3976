// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestADeploymentCannotTakeTheAddressOfASystemThatMayStillRun(t *testing.T) {
	c := newImageCloud(t)
	var owner string
	c.rewriteShared(func(n *node.Node) { owner = n.PlacedOwner })
	c.rewrite(privateID, func(n *node.Node) {
		n.PlacedOwner, n.ProvisionState, n.PowerState = owner, node.ErrorState, node.PowerOn
		n.DriverInternalInfo = map[string]any{node.FormerNetworkKey: staticAddress("192.0.2.7")}
	})

	a := c.want(400, "POST", sharedDeploy, `{"image":"os","ip":"192.0.2.7/24"}`, c.as(sysAdmin))
	assert.Contains(t, a.text, "192.0.2.7 belongs to node private, whose system may still run")
}
