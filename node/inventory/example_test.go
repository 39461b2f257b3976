// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory_test

import (
	"fmt"

	"ferrite/node"
	"ferrite/node/inventory"
)

// A port of an active node keeps its address, unless the node is in maintenance.
func ExampleResource_Step() {
	n := &node.Node{UUID: "web1", ProvisionState: node.Active}
	p := inventory.Defaults()
	p.UUID, p.Address = "eth0", "52:54:00:CF:2D:31"
	d, err := inventory.PortRules.Step(node.Env{}, inventory.Around{Node: n}, nil, inventory.Create[inventory.Port]{New: p})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(d.Next.Address)

	want := *d.Next
	want.Address = "52:54:00:00:00:01"
	_, err = inventory.PortRules.Step(node.Env{}, inventory.Around{Node: n}, d.Next, inventory.Update[inventory.Port]{Want: &want, Changed: []string{"address"}})
	fmt.Println(err)

	// Output:
	// 52:54:00:cf:2d:31
	// Cannot update address of port eth0: node web1 is in state "active" with instance ""; wanted a node without instance, or maintenance.
}
