// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// instanceNetwork asks a network driver with the skill Addresses for those of the node's VIFs.
func (c *core) instanceNetwork(ctx context.Context, n *node.Node) (map[string]any, error) {
	return c.acting.Load().drivers[n.Interfaces["network"]].Steps.(bmc.NetworkDescriber).InstanceNetwork(ctx, inventory.Records{
		Ports: persistence.Of[inventory.Port](&c.lateStore, n.UUID), Groups: persistence.Of[inventory.Portgroup](&c.lateStore, n.UUID),
	})
}
