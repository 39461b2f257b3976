// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

// These tests lead a node to a machine in use, and ask for a power-off before anything has read that address.

func TestANodeInUseDoesNotFollowAMistypedAddressToAnother(t *testing.T) { // I4, H2
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.move("free", "active", "", "active")
		address := r.record("prod").DriverInfo[r.protocol+"_address"].(string)
		r.want(202, "PUT", "nodes/free/maintenance", "{}")
		r.setAddress("free", address)

		r.power(202, "free", "power off")
		assert.True(r.t, r.bmcs.BMC(1).Power(), "production runs")
		r.power(409, "free", "power off", "the machine of node prod")
	})
}

func TestAMistypedAddressDoesNotReachAMachineInUseByTheOtherProtocol(t *testing.T) { // I4, H2
	onIdentityRig(t, 2, "redfish", func(r identityRig) {
		r.bmcs.BMC(1).SetPower(true)
		r.add("prod", 1)
		r.move("prod", "adopt", "", "active")
		r.protocol = "ipmi"
		r.add("free", 0)
		r.want(202, "PUT", "nodes/free/maintenance", "{}")
		r.setAddress("free", r.bmcs.Addr(1).Addr().String())

		r.power(202, "free", "power off")
		assert.True(r.t, r.bmcs.BMC(1).Power(), "production runs")
	})
}

func TestANodeThatWasNeverReadDoesNotReachAMachineInUseByTheOtherProtocol(t *testing.T) { // I6, H2
	onIdentityRig(t, 2, "redfish", func(r identityRig) {
		r.freeAndProd()
		at := r.bmcs.Addr(1)
		info := fmt.Sprintf(`{"ipmi_address":%q,"ipmi_port":%d,"ipmi_username":"admin","ipmi_password":"password"}`, at.Addr(), at.Port())
		r.want(201, "POST", "nodes", `{"name":"old","driver":"ipmi","driver_info":`+info+`}`)

		r.power(202, "old", "power off")
		assert.True(r.t, r.bmcs.BMC(1).Power(), "production runs")
		assert.Contains(r.t, r.record("old").LastError, "has the same machine")
	})
}
