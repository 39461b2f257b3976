// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestAConsoleWithTheSameLoginGetsTheNewPassword(t *testing.T) { // S26
	drivers := node.Drivers{
		"ipmitool": RealDrivers["ipmitool"],
		"redfish":  {Kinds: []string{"power"}, Reach: node.Reach{Address: "redfish_address"}},
	}
	for user, want := range map[string]string{"admin": "brand-new", "console": "old"} {
		n := &node.Node{Interfaces: map[string]string{"power": "redfish"}, DriverInfo: map[string]any{
			"redfish_username": "admin", "redfish_password": "old", "ipmi_username": user, "ipmi_password": "old",
		}}
		s := &step{env: node.Env{Facts: node.Facts{Drivers: drivers}}, old: n, n: n.Clone()}

		s.storePassword(node.SetBMCPassword{Password: "brand-new", Key: "2027a"})
		assert.Equal(t, "brand-new", s.n.DriverInfo["redfish_password"])
		assert.Equal(t, want, s.n.DriverInfo["ipmi_password"], user)
	}
}
