// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/GehirnInc/crypt/sha256_crypt"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// inventoryOf is an inventory of one card; more is further plugin data, after a comma.
func inventoryOf(mac, more string) string {
	return fmt.Sprintf(`{"inventory":{"interfaces":[{"name":"eth0","mac_address":%q}],"cpu":{"architecture":"aarch64"}}%s}`, mac, more)
}

// awaitingInventory makes a fake-hardware node with a port, in inspect wait.
func (r flowRig) awaitingInventory(name, mac string) (id string) {
	r.t.Helper()
	id = field(r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"fake-hardware","inspect_interface":"agent"}`, name)), "uuid")
	r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, id, mac))
	r.move(name, "manage", "", "manageable")
	r.want(404, "POST", "continue_inspection", inventoryOf(mac, ""))
	r.move(name, "inspect", "", "inspect wait")
	return id
}

func TestInspectionAndRescueByTheAgent(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	t.Parallel()
	newFlowRig(t, 2, nil).together(map[string]func(flowRig){
		"a machine without ports is found by its BMC": func(r flowRig) {
			var called atomic.Value
			hook := newServer(t, http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) { called.Store(q.URL.Path) }))
			defer hook.Close()
			r.want(201, "POST", "inspection_rules", `{"conditions":[{"op":"eq","args":{"values":["{node.name}","bare"]}}],"actions":[
{"op":"set-attribute","args":["/extra/serial","{inventory[system_vendor][serial_number]}"]},{"op":"add-trait","args":["CUSTOM_SEEN"]},
{"op":"api-call","args":["`+hook.URL+`/{node.name}"]}]}`)
			id := field(r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 0, "bare", `,"inspect_interface":"agent"`)), "uuid")
			r.move("bare", "manage", "", "manageable")
			r.want(404, "GET", "nodes/bare/inventory", "")
			r.move("bare", "inspect", "", "manageable", `"cpu_arch":"x86_64"`, `"serial":"SIM-0"`, "CUSTOM_SEEN", `"power_state":"power off"`)
			r.want(200, "GET", "nodes/bare/inventory", "", `"physical_mb":8192`, `"size":10737418240`, "valid_interfaces")
			r.want(200, "GET", "nodes/bare/ports", "", r.bmcs.MAC(0))
			r.runs(0, agents.Off)
			r.want(204, "DELETE", "nodes/bare", "")
			if _, kept := persistence.One[inventory.Hardware](r.c.store, id); kept || called.Load() != "/bare" {
				r.t.Errorf("the inventory outlives its node: %v; the webhook got %v", kept, called.Load())
			}
		},
		"failures store nothing and power off": func(r flowRig) {
			const mac = "02:00:00:00:00:01"
			r.awaitingInventory("sad", mac)
			r.want(201, "POST", "inspection_rules", `{"conditions":[{"op":"!is-none","args":["{plugin_data[path]}"]}],
"actions":[{"op":"set-attribute","args":["{plugin_data[path]}","{plugin_data[value]}"]}]}`)
			r.want(201, "POST", "nodes", `{"name":"taken","driver":"fake-hardware"}`)
			for more, reason := range map[string]string{
				`,"error":"no disks"`:                                              "no disks",
				`,"path":"name","value":"taken"`:                                   "name taken is already in use",
				`,"path":"driver","value":"none"`:                                  "not allowed",
				`,"path":"extra.x","value":"` + strings.Repeat("x", 600<<10) + `"`: "cannot be stored",
			} {
				r.want(202, "POST", "continue_inspection", inventoryOf(mac, more))
				r.settles("sad", "inspect failed", reason, `"power_state":"power off"`, `"properties":{}`)
				r.want(404, "GET", "nodes/sad/inventory", "")
				r.move("sad", "inspect", "", "inspect wait")
			}
			r.move("sad", "abort", "", "inspect failed", "aborted", `"power_state":"power off"`)
		},
		"ambiguous, unknown and large reports": func(r flowRig) {
			id := r.awaitingInventory("left", "02:00:00:00:00:02")
			r.awaitingInventory("right", "02:00:00:00:00:03")
			r.want(404, "POST", "continue_inspection?node_uuid="+id, inventoryOf("02:00:00:00:00:03", ""))
			r.want(404, "POST", "continue_inspection", inventoryOf("02:00:00:00:00:04", ""))
			r.want(400, "POST", "continue_inspection", `{"error":"no collector lldb"}`, "no collector lldb")
			r.want(400, "POST", "continue_inspection", inventoryOf("nonsense", ""), "No lookup information")
			r.want(201, "POST", "inspection_rules", `{"conditions":[{"op":"eq","args":["{node.name}","left"]}],
"actions":[{"op":"set-port-attribute","args":["02:00:00:00:00:02","physical_network","storage"]}]}`)
			r.want(202, "POST", "continue_inspection", inventoryOf("02:00:00:00:00:02", `,"logs":"`+strings.Repeat("A", 2<<20)+`"`), id, "agent_token")
			r.settles("left", "manageable", "aarch64")
			r.want(200, "GET", "nodes/left/ports/detail", "", `"physical_network":"storage"`)
			r.settles("right", "inspect wait")
		},
		"the fake interface leaves an inventory": func(r flowRig) {
			r.want(201, "POST", "nodes", `{"name":"fake","driver":"fake-hardware"}`)
			r.move("fake", "manage", "", "manageable")
			r.move("fake", "inspect", "", "manageable", `"properties":{}`)
			r.want(200, "GET", "nodes/fake/inventory", "", `"hostname":"fake"`)
		},
		"rescue and unrescue": func(r flowRig) {
			name := r.available(1, "direct")
			r.move(name, "active", "", "active")
			r.set(name, "/driver_info/rescue_kernel", strconv.Quote(r.url))
			r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rescue","rescue_password":"x"}`, "rescue_ramdisk")
			r.set(name, "/driver_info/rescue_ramdisk", strconv.Quote(r.url))
			r.move(name, "rescue", `,"rescue_password":"sésame"`, "rescue")
			r.runs(1, agents.Rescue)
			if err := sha256_crypt.New().Verify(r.farm.Look(1).RescueHash, []byte("sésame")); err != nil {
				r.t.Errorf("the password does not open the rescue system: %v", err)
			}
			r.move(name, "unrescue", "", "active")
			r.runs(1, agents.System)
		},
	})
}

func TestAutoDiscovery(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) { c.Discovery.Enabled, c.Discovery.MaxNodes = true, 1 })
		r.want(201, "POST", "inspection_rules", fmt.Sprintf(`{"sensitive":true,"conditions":[{"op":"is-true","args":["{plugin_data[auto_discovered]}"]}],"actions":[
{"op":"set-attribute","args":["name","{inventory[system_vendor][serial_number]}"]},
{"op":"set-attribute","args":["driver_info",{"ipmi_address":"{inventory[bmc_address]}","ipmi_port":%d,"ipmi_username":"admin","ipmi_password":"password"}]}]}`,
			r.bmcs.Addr(0).Port()))
		for round, status := range []int{404, 200} { // iPXE first tries all cards for one that is known
			a, err := http.Get(fmt.Sprintf("%s/boot/mac/02-00-00-00-00-09?round=%d", r.c.bootURL, round))
			if err != nil || a.StatusCode != status {
				t.Fatalf("round %d: %v, %v", round, a, err)
			}
			_ = a.Body.Close()
		}
		r.bmcs.BMC(0).SetPower(false)
		r.bmcs.BMC(0).SetPower(true)
		testwait.Until(r.t, "the machine to be enrolled", func() bool { return strings.Contains(r.want(200, "GET", "nodes", ""), "SIM-0") })
		r.want(200, "GET", "nodes/SIM-0/inventory", "", `"auto_discovered":true`)
		r.want(404, "POST", "continue_inspection", inventoryOf(r.bmcs.MAC(0), ""))       // only the first inventory counts
		r.want(404, "POST", "continue_inspection", inventoryOf("02:00:00:00:00:09", "")) // the limit is reached
		r.move("SIM-0", "manage", "", "manageable", `"power_state":"power on"`)
	})
}
