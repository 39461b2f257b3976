// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
)

func TestASupermicroOfAnotherBrandBootsItsCD(t *testing.T) {
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.Hardware = sim.MixedHardware })
	s := simtest.Redfish(t, fleet, "supermicro")
	r := &rig{newDriver(t), t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}

	must(r.SetBootDevice(t.Context(), r.n, "cdrom", false, permit))
	device, _ := fleet.BMC(0).BootDevice()
	assert.Equal(t, "cdrom", device)
}
