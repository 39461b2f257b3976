// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/testwait"
)

// cleanWith starts a manual cleaning without a ramdisk.
func (s *site) cleanWith(name, steps string) {
	s.t.Helper()
	s.expect(http.StatusAccepted, "PUT", "/v1/nodes/"+name+"/states/provision", map[string]any{"target": "clean", "clean_steps": json.RawMessage(steps)})
}

func (s *site) shows(path, want string) {
	s.t.Helper()
	if got := fmt.Sprint(s.expect(http.StatusOK, "GET", path, nil)); !strings.Contains(got, want) {
		s.t.Errorf("GET %s: wanted %q in %s", path, want, got)
	}
}

func TestRedfishStepsOutliveAKilledConductor(t *testing.T) {
	t.Parallel()
	s, fleet, bmcs := redfishSite(t, "--redfish-firmware-update-status-interval", "1s")
	settled := map[string]any{"provision_state": "manageable", "last_error": nil}
	bmcs.BMC(1).SetFault(redfish.TaskStalls)
	s.cleanWith("hpe", `[{"interface":"firmware","step":"update","args":{"settings":[{"component":"bios","url":"nfs://h/bios-2.1.bin"}]}}]`)
	s.cleanWith("dell", `[{"interface":"bios","step":"apply_configuration","args":{"settings":[{"name":"LogicalProc","value":"Disabled"}]}},
		{"interface":"raid","step":"apply_configuration","args":{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}}]`)
	s.expect(http.StatusAccepted, "PUT", "/v1/nodes/ami/states/provision", map[string]any{"target": "inspect"})
	s.await("dell", settled)
	s.shows("/v1/nodes/dell/bios/LogicalProc", "value:Disabled")
	s.shows("/v1/nodes/dell", "raid_level:1 size_gb:100")
	s.await("ami", settled)
	s.shows("/v1/nodes/ami", "memory_mb:65536")
	s.shows("/v1/nodes/ami/ports", fleet.MAC(4))
	s.shows("/v1/nodes/ami/inventory", "Simulated CPU")

	s.await("hpe", map[string]any{"provision_state": "clean wait"})
	s.p.kill()
	s.start()
	bmcs.BMC(1).SetFault("")
	s.await("hpe", settled)
	s.shows("/v1/nodes/hpe/firmware", "current_version:2.1 initial_version:1.0.0 last_version_flashed:2.1")
	if log := bmcs.BMC(1).Stats().Log; len(log) != 2 || !strings.Contains(log[0], "SimpleUpdate") {
		t.Errorf("wanted one update and one power on, found %q", log)
	}
}

func TestRedfishFlashKeepsItsPower(t *testing.T) {
	t.Parallel()
	s, _, bmcs := redfishSite(t, "--redfish-firmware-update-status-interval", "1s")
	const states = "/v1/nodes/hpe/states/"
	const update = `[{"interface":"firmware","step":"update","args":{"settings":[{"component":"bmc","url":"nfs://h/bmc-2.1.bin"}]}}]`
	off := map[string]any{"target": "power off"}
	s.expect(http.StatusAccepted, "PUT", states+"provision", map[string]any{"target": "adopt"})
	s.await("hpe", map[string]any{"provision_state": "active"})
	s.expect(http.StatusBadRequest, "PUT", states+"provision", map[string]any{"target": "service", "service_steps": json.RawMessage(strings.Replace(update, "settings", "setting", 1))})
	bmcs.BMC(1).SetFault(redfish.TaskStalls)
	s.expect(http.StatusAccepted, "PUT", states+"provision", map[string]any{"target": "service", "service_steps": json.RawMessage(update)})
	s.await("hpe", map[string]any{"provision_state": "service wait"})
	s.expect(http.StatusConflict, "PUT", states+"power", off)
	s.expect(http.StatusConflict, "PUT", states+"provision", map[string]any{"target": "deleted"})
	bmcs.BMC(1).SetFault(redfish.TaskFails)
	s.await("hpe", map[string]any{"provision_state": "service failed"})
	s.expect(http.StatusAccepted, "PUT", states+"power", off)
}

// The end of the BMC's task is not the end of an update: an abort also waits for the new version, and skips only the next update.
func TestRedfishAbortWaitsForTheNewFirmware(t *testing.T) {
	t.Parallel()
	s, _, bmcs := redfishSite(t, "--redfish-firmware-update-status-interval", "1s")
	bmcs.BMC(1).SetFault(redfish.TaskStalls)
	s.cleanWith("hpe", `[{"interface":"firmware","step":"update","args":{"settings":[
		{"component":"bmc","url":"nfs://h/bmc-2.1.bin"},{"component":"bios","url":"nfs://h/bios-3.1.bin"}]}}]`)
	s.await("hpe", map[string]any{"provision_state": "clean wait"})
	s.expect(http.StatusAccepted, "PUT", "/v1/nodes/hpe/states/provision", map[string]any{"target": "abort"})
	bmcs.BMC(1).SetFault("")
	s.await("hpe", map[string]any{"provision_state": "clean failed"})
	s.shows("/v1/nodes/hpe", "Cleaning was aborted after step")
	s.shows("/v1/nodes/hpe/firmware", "last_version_flashed:2.1")
	require.Len(t, bmcs.BMC(1).Stats().Log, 1, "one update, and no power command")
}

func TestRedfishEventBringsAReading(t *testing.T) {
	t.Parallel()
	events := fmt.Sprint("127.0.0.1:", freePort(t, "tcp"))
	s, fleet, _ := redfishSite(t, "--redfish-event-listen", events, "--sync-power-state-interval", "10m", "--force-power-state-during-sync=false")
	const call = "/v1/nodes/lenovo/vendor_passthru?method="
	s.shows("/v1/nodes/lenovo/vendor_passthru/methods", "http_methods:[DELETE]")
	s.expect(http.StatusBadRequest, "POST", call+"create_subscription", map[string]any{"Destination": "x"})
	s.expect(http.StatusBadRequest, "GET", call+"create_subscription", nil)
	id := s.expect(http.StatusOK, "POST", call+"create_subscription", map[string]any{"Destination": "http://" + events})["Id"]
	s.shows(call+"get_all_subscriptions", "Members@odata.count:1")
	for _, on := range []bool{true, false} {
		fleet.BMC(2).SetPower(on)
		s.await("lenovo", power(map[bool]string{true: "power on", false: "power off"}[on]))
	}
	s.expect(http.StatusOK, "DELETE", call+"delete_subscription", map[string]any{"id": id})
	s.expect(http.StatusNotFound, "GET", fmt.Sprint(call, "get_subscription&id=", id), nil)
}

func TestRedfishFlashWithoutARecordedTaskKeepsItsPower(t *testing.T) {
	t.Parallel()
	bin, file := killable(t), t.TempDir()+"/failpoints"
	s, _, bmcs := redfishSite(t)
	s.p.kill()
	s.bin, s.env = bin, append(s.env, "FAILPOINTS_FILE="+file)
	s.start()
	require.NoError(t, os.WriteFile(file, []byte("after-reply 1"), 0o600))
	s.cleanWith("hpe", `[{"interface":"firmware","step":"update","args":{"settings":[{"component":"bios","url":"nfs://h/bios-2.1.bin"}]}}]`)
	testwait.Until(t, "the BMC's answer", func() bool { _, err := os.Stat(file + ".reached"); return err == nil })
	s.p.kill()
	require.NoError(t, os.Remove(file))
	s.start()
	s.await("hpe", map[string]any{"provision_state": "clean hold", "maintenance": true})
	s.expect(http.StatusConflict, "PUT", "/v1/nodes/hpe/states/power", map[string]any{"target": "power off"})
	s.expect(http.StatusConflict, "PUT", "/v1/nodes/hpe/states/provision", map[string]any{"target": "unhold"})
	require.Len(t, bmcs.BMC(1).Stats().Log, 1)
	s.expect(http.StatusAccepted, "DELETE", "/v1/nodes/hpe/maintenance", nil)
	s.power("hpe", "power off")
}
