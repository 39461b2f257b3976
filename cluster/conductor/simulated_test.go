// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/netip"
	"testing"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
)

// simulated starts n simulated BMCs for the duration of the test.
func simulated(t *testing.T, n int) *sim.Fleet {
	t.Helper()
	return simulatedFrom(t, n, sim.Defaults().AddressBase)
}

// simulatedFrom is like simulated, with a base address.
func simulatedFrom(t *testing.T, n int, base netip.Addr) *sim.Fleet {
	t.Helper()
	return simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.AddressBase = n, base })
}

// simulatedNode returns the request body that creates a node for a simulated BMC; more is further fields, after a comma.
func simulatedNode(f *sim.Fleet, i int, name, more string) string {
	a := f.Addr(i)
	return fmt.Sprintf(`{"name":%q,"driver":"ipmi","driver_info":{"ipmi_address":%q,"ipmi_port":%d,"ipmi_username":"admin","ipmi_password":"password"}%s}`, name, a.Addr(), a.Port(), more)
}

// managed makes nodes m0, m1 ... of all BMCs, whose power is to be watched; that they are managed may take a moment.
func managed(t *testing.T, c *Conductor, f *sim.Fleet, n int) {
	t.Helper()
	for i := range n {
		if code, text := ask(t, c, "POST", "/v1/nodes", simulatedNode(f, i, fmt.Sprintf("m%d", i), "")); code != 201 {
			t.Fatalf("%d %s", code, text)
		}
		ask(t, c, "PUT", fmt.Sprintf("/v1/nodes/m%d/states/provision", i), `{"target":"manage"}`)
	}
}
