// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"ferrite/actors/monitor/visits"
	"ferrite/node"
)

// placeOf says where a node's BMC is, for the scheduler that sensor data, health checks and firmware readings share (M4).
func (c *Conductor) placeOf(n *node.Node) visits.Visit {
	return visits.Visit{
		Node: n.UUID, Controller: c.catalog.Drivers.Endpoint(n), Network: c.fleet.Sweep().Net(n), Access: n.DriverInfo,
		SharesRate: n.Interfaces["power"] == "ipmitool", // ipmi.rate
	}
}
