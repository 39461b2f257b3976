// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
)

func TestPortsComeFromTheBMCBeforeTheAgentBoots(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		if err := r.farm.SetFault(0, agents.NoBMCAddress); err != nil {
			t.Fatal(err)
		}
		info, _ := json.Marshal(simtest.Redfish(t, r.bmcs, "supermicro").DriverInfo(0))
		r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":"m","driver":"redfish","driver_info":%s,"boot_interface":"ipxe","inspect_interface":"agent"}`, info))
		r.want(201, "POST", "inspection_rules", `{"actions":[{"op":"extend-attribute","args":["/extra/runs","{inventory[hostname]}"]}]}`)
		r.move("m", "manage", "", "manageable")
		r.move("m", "inspect", "", "manageable", `"runs":["localhost"]`)
		if ports, n := r.want(200, "GET", "nodes/m/ports", "", r.bmcs.MAC(0)), r.want(200, "GET", "nodes/m", ""); strings.Count(ports, `"address"`) != 1 || strings.Contains(n, "pre_created") {
			t.Errorf("wanted one port that is no longer provisional, found %s of %s", ports, n)
		}
	})
}

func TestAnAddressOfManyMachinesIdentifiesNone(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		const one, two, stranger = "3c:ec:ef:00:00:01", "3c:ec:ef:00:00:02", "3c:ec:ef:00:00:03"
		first, second := r.awaitingInventory("first", one), r.awaitingInventory("second", two)
		for _, shared := range []string{"be:3a:f2:b6:05:9f", "b0:3a:f2:b6:05:9f", "0a:00:00:00:00:01"} { // the last is on no list
			r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, first, shared))
			r.want(200, "GET", "lookup?addresses="+shared+","+one, "", first)
			r.want(200, "GET", "lookup?addresses="+shared+","+two, "", second)
			r.want(404, "GET", "lookup?addresses="+shared+","+stranger, "")
			r.want(404, "POST", "continue_inspection", fmt.Sprintf(`{"inventory":{"interfaces":[{"mac_address":%q},{"mac_address":%q}]}}`, shared, stranger))
		}
		r.want(404, "GET", "lookup?addresses="+one+","+two, "")
		r.want(202, "POST", "continue_inspection", `{"inventory":{"interfaces":[{"mac_address":"be:3a:f2:b6:05:9f"},{"mac_address":"`+two+`"}]}}`, second)
	})
}

func TestANodeThatNeverLoggedInDoesNotClaimAnInventory(t *testing.T) { // A6
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 0, "mistyped", ""))
		r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 0, "bare", `,"inspect_interface":"agent"`))
		r.move("bare", "manage", "", "manageable")
		r.move("bare", "inspect", "", "manageable")
		r.want(200, "GET", "nodes/bare/ports", "", r.bmcs.MAC(0))
	})
}

func TestAnAddressThatIsChangedDuringAnInspectionClaimsNoOtherMachine(t *testing.T) { // A6
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 2, func(c *Config) { c.Boot.UnknownCards = false })
		const mac = "3c:ec:ef:00:00:01"
		rightful, bmc := r.awaitingInventory("rightful", mac), r.bmcs.Addr(1).Addr()
		r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 0, "other", `,"inspect_interface":"agent"`))
		r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":"3c:ec:ef:00:00:02"}`, field(r.want(200, "GET", "nodes/other", ""), "uuid")))
		r.move("other", "manage", "", "manageable")
		r.move("other", "inspect", "", "inspect wait") // its port is not its machine's, which therefore boots nothing
		r.set("other", "/driver_info", fmt.Sprintf(`{"ipmi_address":"%s","ipmi_port":%d,"ipmi_username":"admin","ipmi_password":"guess"}`, bmc, r.bmcs.Addr(1).Port()))
		inventory := func(mac string) string {
			return fmt.Sprintf(`{"inventory":{"bmc_address":"%s","interfaces":[{"mac_address":%q}]}}`, bmc, mac)
		}
		r.want(404, "POST", "continue_inspection", inventory("3c:ec:ef:00:00:03"))
		r.want(202, "POST", "continue_inspection", inventory(mac), rightful)
	})
}
