// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
)

type object = map[string]any

// served is the content of every file of a fileServer.
var served = string(diskimage.Sample([]byte("the bytes of an image")))

func fileServer(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, served) }))
	t.Cleanup(server.Close)
	return server.URL
}

func TestAHostileInventoryStaysText(t *testing.T) {
	const mac = "02:00:00:00:00:01"
	s := newSite(t, 1, "--deploy-kernel", "file:///kernel", "--deploy-ramdisk", "file:///ramdisk", "--automated-clean=false")
	n := s.call("POST", "nodes", object{"name": "n1", "driver": "fake-hardware", "inspect_interface": "agent"})
	s.call("POST", "ports", object{"node_uuid": n["uuid"], "address": mac})
	p, text := browse(t, s.url()+"/ui/#node=n1?tab=hardware"), regexp.QuoteMeta(markup)
	p.sees(".hardware", "Not inspected yet")

	s.move("n1", "manage", node.Manageable)
	s.move("n1", "inspect", node.InspectWait)
	s.call("POST", "continue_inspection", object{"inventory": object{
		"system_vendor": object{"manufacturer": "\u202eAcme", "product_name": markup, "serial_number": markup, "firmware": object{"version": markup}},
		"cpu":           object{"model_name": markup, "count": 64, "architecture": "x86_64"},
		"memory":        object{"physical_mb": 262144},
		"interfaces":    []object{{"name": markup, "mac_address": mac, "speed_mbps": 25000}},
		"disks": []object{
			{"name": "/dev/sda", "model": markup, "serial": markup, "size": 480103981056},
			{"name": "/dev/nvme0n1", "model": strings.Repeat("W", 300), "serial": "__proto__", "size": 3840755982336},
		},
	}})
	p.sees(".hardware", `Serial number\s+`+text+`[^]*256 GiB[^]*/dev/sda\s+447 GiB[^]*3.49 TiB[^]*25 Gbit/s[^]*BIOS\s+`+text)
	p.audit("hostile-hardware")
	p.auditOnPhone("hostile-hardware")

	p.click("Firmware")
	p.sees(".firmware li", text)
	p.audit("hostile-firmware")
	p.click("1 node")
	p.click("n1")

	p.sees("#provision", "^manageable$")
	s.move("n1", "provide", node.Available)
	s.set("n1", "deploy_interface", "direct")
	p.sees(".facts div", `Deploy interface\s+direct`)
	p.press("v")
	p.click("Deploy")
	p.choose("root_disk", text)
	p.audit("hostile-deploy")
	p.auditOnPhone("hostile-deploy")
}

// enrollRedfish creates a manageable node for each machine.
func (s *site) enrollRedfish(machines ...sim.Hardware) *redfish.Server {
	s.machines = simtest.Fleet(s.t, func(c *sim.Config) {
		c.BMCs, c.Hardware = len(machines), func(i int) sim.Hardware { return machines[i] }
	})
	bmcs := simtest.Redfish(s.t, s.machines, "hpe")
	for i := range machines {
		s.call("POST", "nodes", object{"name": nameOf(i), "driver": "redfish", "deploy_interface": "fake", "driver_info": bmcs.DriverInfo(i)})
		s.move(nameOf(i), "manage", node.Manageable)
	}
	return bmcs
}

func TestTheSearchAndSelectorsFindTheSameHardware(t *testing.T) {
	s := newSite(t, 1)
	s.call("POST", "nodes", object{"name": "unknown", "driver": "fake-hardware"})
	s.enrollRedfish(
		sim.Hardware{Vendor: "Acme", Model: "R650", Serial: "SN-A", CPUs: 8, MemoryMB: 32768, BIOS: "2.9"},
		sim.Hardware{Vendor: "Acme", Model: "R750 xs", Serial: "SN-B", CPUs: 64, MemoryMB: 262144, BIOS: "2.10.0"},
		sim.Hardware{Vendor: "Initech", Model: "G10", Serial: "SN-C", CPUs: 128, MemoryMB: 524288, BIOS: "U30 v2.54 (04/2022)"},
		sim.Hardware{Vendor: "Initech", Model: "X1", Serial: "SN-D", CPUs: 256, MemoryMB: 1 << 20, BIOS: "U8E122J"},
	)
	p := browse(t, s.url()+"/ui/")
	api := client.New(s.url(), client.WithExtensions())
	defer api.Close()
	for query, want := range map[string]string{
		"serial=sn-b":                "r1n2",
		`model="R750 xs"`:            "r1n2",
		"model=R*":                   "r1n1 r1n2",
		"serial=*":                   "r1n1 r1n2 r1n3 r1n4",
		"vendor!=acme":               "r1n3 r1n4 unknown",
		"cpus>8 cpus<128":            "r1n2",
		"memory_mb<=262144":          "r1n1 r1n2",
		"firmware.bios<2.10":         "r1n1",
		"firmware.bios<=v2.10":       "r1n1 r1n2",
		"firmware.bios>2.9a":         "r1n2 r1n3",
		"firmware.bios=2.54":         "r1n3",
		"firmware.bios!=2.54,2.10":   "r1n1 unknown",
		`firmware.bios<"U30 v2.60"`:  "r1n3",
		`firmware.bios=""`:           "unknown",
		"firmware.bios=2.* cpus>=64": "r1n2",
	} {
		nodes, err := api.ListNodes(t.Context(), client.Query{Filter: map[string]string{"selector": query}})
		require.NoError(t, err)
		var selected []string
		for _, n := range nodes {
			selected = append(selected, n.Name)
		}
		assert.ElementsMatch(t, strings.Fields(want), selected, query)
		p.finds(query, want)
	}
	p.finds("firmware.bios<2.10", "r1n1")
	p.sees("#incomparable", "cannot be compared with it: r1n4[.]$")
	p.audit("incomparable")

	p.fill("#find", "sn-c")
	p.until(`$$("tbody a").map(e => e.innerText).join() === "r1n3"`)
	p.press(kb.Enter)
	p.click("Hardware")
	p.click("Read the BMC")
	p.sees(".notice", "The BMC has been read")
	p.sees(".hardware", "Initech[^]*G10[^]*SN-C[^]*512 GiB[^]*U30 v2.54")
}

func TestAFirmwareJobLeavesActiveNodesOutUntilTheyAreConfirmed(t *testing.T) {
	s := newSite(t, 1, "--redfish-firmware-update-status-interval", "1s")
	old, usual := sim.Hardware{Vendor: "Acme", Model: "R650", BIOS: "2.9"}, sim.Hardware{Vendor: "Acme", Model: "R650", BIOS: "2.10"}
	bmcs := s.enrollRedfish(old, old, old, usual, usual, usual, usual, sim.Hardware{Vendor: "Acme", Model: "G10"})
	s.move("r1n1", "provide", node.Available)
	s.move("r1n1", "active", node.Active)
	s.move("r1n3", "provide", node.Available)
	image := fileServer(t) + "/bios-2.10.bin"

	p := browse(t, s.url()+"/ui/#nodes?q=vendor:acme")
	p.sees("#total", "^8 of 8")
	p.press("a", "m")
	p.click("Update firmware")
	p.fill("[name=url]", image)
	p.choose("component", "BIOS")
	p.sees("dialog [role=alert]", "r1n2 and r1n8 have different models")
	p.audit("firmware-mixed")
	p.until(`$("[name=allow_mixed_models]").click() ?? true`)
	p.sees("dialog", "One image goes to machines that differ")

	update := func(nodes string) {
		p.visit("firmware")
		p.until(`$(".firmware li .brief").innerText === %q`, nodes)
		p.click("Update")
		p.fill("[name=url]", image)
	}
	p.visit("firmware")
	p.sees(".firmware", `R650 · BIOS\s+2.9 differs\s+3 nodes`)
	p.audit("firmware")
	p.auditOnPhone("firmware")

	require.NoError(t, bmcs.BMC(1).SetFault(redfish.TaskFails))
	update("r1n[1-3]")
	p.sees("dialog", "Include 1 active node: r1n1")
	p.fill("[name=count]", "2")
	p.audit("firmware-update")
	p.click("Update 2 nodes")
	p.sees("tbody", `r1n2\s+failed[^]*r1n3\s+skipped`)
	p.audit("firmware-job")

	update("r1n[1-3]")
	p.sees("dialog .refusals", `1 node \(r1n2\): .*in maintenance`)
	p.fill("[name=version]", "2.10")
	p.fill("[name=typed_name]", "r1n3")
	p.audit("firmware-left-out")
	p.click("Update 1 node")
	p.sees("tbody", `^r1n3\s+succeeded`)
	assert.Equal(t, "available", s.call("GET", "nodes/r1n3", nil)["provision_state"])

	update("r1n[1-2]")
	assert.False(t, eval[bool](p, `$("dialog form").checkValidity()`), "only an active node is left")
	assert.NotContains(t, fmt.Sprint(bmcs.BMC(0).Stats().Log), image)
	p.until(`$("[name=confirm_active]").click() ?? true`)
	p.sees(".losses", `r1n1 is in use`)
	p.fill("[name=typed_name]", "r1n1")
	p.click("Update 1 node")
	p.sees("tbody", `^r1n1\s+succeeded`)
	assert.Contains(t, fmt.Sprint(bmcs.BMC(0).Stats().Log), image)
	p.finds("model:R650 firmware.bios<2.10", "r1n2")

	p.visit("firmware")
	p.sees(".firmware li:has(button:disabled) .refusals", `1 node \(r1n2\): .*in maintenance`)
	p.audit("firmware-disabled")
}
