// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
)

// expect makes a request that must be answered with a status.
func (s *site) expect(status int, method, path string, body map[string]any) map[string]any {
	s.t.Helper()
	var sent any
	if body != nil {
		sent = body
	}
	code, doc := s.call(method, path, sent)
	if code != status {
		s.t.Fatalf("%s %s: %d %v", method, path, code, doc)
	}
	return doc
}

// redfishSite is a conductor with a manageable node of each vendor, named after it. Dell's has hardware type idrac.
func redfishSite(t *testing.T, args ...string) (*site, *sim.Fleet, *redfish.Server) {
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry = 5, 100 })
	bmcs := simtest.Redfish(t, fleet, "")
	s := newSite(t, append(args, "--enabled-hardware-types", "redfish,idrac")...)
	for i, name := range redfish.Vendors() {
		driver := map[bool]string{true: "idrac", false: "redfish"}[name == "dell"]
		s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": name, "driver": driver, "driver_info": bmcs.DriverInfo(i)})
		s.expect(http.StatusAccepted, "PUT", "/v1/nodes/"+name+"/states/provision", map[string]any{"target": "manage"})
		s.await(name, map[string]any{"provision_state": "manageable", "power_state": "power off", "boot_mode": "uefi", "secure_boot": false})
	}
	return s, fleet, bmcs
}

func TestRedfishNodesOutliveAKilledConductor(t *testing.T) {
	t.Parallel()
	s, fleet, bmcs := redfishSite(t, "--sync-power-state-interval", "300ms", "--force-power-state-during-sync=false")
	for _, name := range redfish.Vendors() {
		s.expect(http.StatusNoContent, "PUT", "/v1/nodes/"+name+"/management/boot_device", map[string]any{"boot_device": "disk", "persistent": true})
		s.power(name, "power on")
		s.await(name, power("power on"))
	}
	s.power("dell", "soft rebooting")
	s.await("dell", power("power on"))
	if log := bmcs.BMC(0).Stats().Log; len(log) != 3 || !strings.Contains(log[2], "GracefulRestart") {
		t.Errorf("requests: %q", log)
	}
	bmcs.BMC(1).SetFault(redfish.FanFailed)
	testwait.Until(t, "the health in the history", func() bool {
		return strings.Contains(fmt.Sprint(s.expect(http.StatusOK, "GET", "/v1/nodes/hpe/history", nil)), "to Critical")
	})
	sessions := func() (all []int) {
		for i := range 4 { // AMI's may time out on a busy machine
			all = append(all, bmcs.BMC(i).Stats().Sessions)
		}
		return all
	}
	s.p.kill()
	s.start()
	for i, name := range redfish.Vendors() {
		fleet.BMC(i).SetPower(false)
		s.await(name, power("power off"))
		if b := s.expect(http.StatusOK, "GET", "/v1/nodes/"+name+"/management/boot_device", nil); b["boot_device"] != "disk" || b["persistent"] != true {
			t.Errorf("%s boots from %v", name, b)
		}
	}
	if got := sessions(); !slices.Equal(got, []int{1, 1, 1, 1}) {
		t.Errorf("sessions after SIGKILL and a restart: %v", got)
	}
	s.ends()
	testwait.Until(t, "no session after SIGTERM", func() bool { return slices.Max(sessions()) == 0 })
}

func TestRedfishBenchHasAllContenders(t *testing.T) {
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), binary, strings.Fields("bench sync --protocol redfish --bmcs 3 --rounds 1 --pacing on --paced-interval 500ms --paced-for 1s -o table")...).CombinedOutput()
	for _, want := range []string{": the same exchange over plain TCP", "gofish, kept connections :", "sushy get_system :", "requests_per_reading"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("wanted %q: %v\n%s", want, err, out)
		}
	}
}

func TestRedfishBenchComparesClosingFleets(t *testing.T) {
	t.Parallel()
	args := strings.Fields("bench sync --protocol redfish --bmcs 3 --rounds 1 --fleets closing-no-tickets --paced-interval 500ms --paced-for 2s")
	out, err := exec.CommandContext(t.Context(), binary, append(args, "--beside", binary)...).CombinedOutput()
	for _, want := range []string{"BMCs : release ferrite", "BMCs : a bare TLS handshake and GET", "connections_per_reading"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("wanted %q: %v\n%s", want, err, out)
		}
	}
}

func TestRedfishInterfacesAllCheckDriverInfo(t *testing.T) {
	t.Parallel()
	b := &bootSite{site: newSite(t)}
	b.request(201, "POST", "/v1/nodes", map[string]any{"name": "m", "driver": "redfish", "boot_interface": "redfish-virtual-media", "console_interface": "redfish-graphical"})
	var all map[string]struct{ Reason string }
	require.NoError(t, json.Unmarshal([]byte(b.request(200, "GET", "/v1/nodes/m/validate", nil)), &all))
	for _, kind := range strings.Fields("bios boot console firmware inspect management power raid") {
		require.Contains(t, all[kind].Reason, "['redfish_address']", kind)
	}
	scsi := json.RawMessage(`{"logical_disks":[{"raid_level":"1","size_gb":1,"interface_type":"scsi"}]}`)
	require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/raid", scsi), "wanted sata or sas")
	enable := map[string]any{"enabled": true}
	require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/console", enable), "redfish_address")
	b.set("/console_interface", "ipmitool-socat")
	b.set("/driver_info", simtest.Redfish(t, simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 }), "").DriverInfo(0))
	require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/console", enable), "ipmi_address")
}
