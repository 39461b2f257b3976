// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/sha1"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/testwait"
)

const firmwareBytes = "\x1f\x8b looks like gzip, which no disk image may be"

var firmwareSum = fmt.Sprintf("%x", sha1.Sum([]byte(firmwareBytes)))

func firmwareOrigin(t *testing.T) string {
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, firmwareBytes) }))
	t.Cleanup(origin.Close)
	return origin.URL
}

func TestRedfishFirmwareChecksums(t *testing.T) {
	t.Parallel()
	s, _, bmcs := redfishSite(t, "--redfish-firmware-update-status-interval", "1s")
	url := firmwareOrigin(t) + "/bios-2.1.bin"
	good := fmt.Sprintf(`{"url":%q,"checksum":%q}`, url, strings.ToUpper(firmwareSum))
	bmcs.BMC(3).SetUpdates(redfish.UpdatesSimple)
	bmcs.BMC(4).SetUpdates(redfish.UpdatesPush)
	misspelt := json.RawMessage(fmt.Sprintf(`[{"interface":"management","step":"update_firmware","args":{"firmware_images":[{"url":%q,"sha1":"0"}]}}]`, url))
	require.Contains(t, fmt.Sprint(s.expect(400, "PUT", "/v1/nodes/ami/states/provision", map[string]any{"target": "clean", "clean_steps": misspelt})), "unknown key")
	for name, images := range map[string]string{
		"hpe":        good,
		"lenovo":     fmt.Sprintf(`%s,{"url":%q,"checksum":"%064d"}`, good, url, 0),
		"supermicro": fmt.Sprintf(`{"url":%q,"source":"local"}`, url),
		"ami":        good,
	} {
		s.cleanWith(name, `[{"interface":"management","step":"update_firmware","args":{"firmware_images":[`+images+`]}}]`)
	}
	failed := map[string]any{"provision_state": "clean failed"}
	for _, kind := range []string{"management", "firmware"} {
		s.cleanWith("dell", fmt.Sprintf(`[{"interface":%q,"step":"flash_image","args":{"url":%q,"checksum":"%064d"}}]`, kind, url, 0))
		require.Contains(t, s.await("dell", map[string]any{"provision_state": "clean failed", "reservation": nil})["last_error"], kind+".flash_image runs only as part of another step")
		(&bootSite{site: s}).request(202, "PUT", "/v1/nodes/dell/states/provision", map[string]any{"target": "manage"})
		s.await("dell", map[string]any{"provision_state": "manageable", "reservation": nil, "maintenance": false})
	}
	require.Empty(t, bmcs.BMC(0).Stats().Log)
	require.Contains(t, s.await("lenovo", failed)["last_error"], "firmware "+url+". Error: wrong checksum: wanted 0000")
	require.Empty(t, bmcs.BMC(2).Stats().Log)
	require.Contains(t, s.await("supermicro", failed)["last_error"], "set boot_listen")
	s.await("ami", map[string]any{"provision_state": "manageable", "last_error": nil})
	require.Contains(t, bmcs.BMC(4).Stats().Log[0], fmt.Sprintf(`"bios-2.1.bin" of %d bytes, SHA-256 %x`, len(firmwareBytes), sha256.Sum256([]byte(firmwareBytes))))
	s.await("hpe", map[string]any{"provision_state": "manageable", "last_error": nil})
	require.Contains(t, bmcs.BMC(1).Stats().Log[0], url)
}

func TestRedfishLocalFirmwareOutlivesAKilledConductor(t *testing.T) {
	t.Parallel()
	boot := fmt.Sprint("127.0.0.1:", freePort(t, "tcp"))
	s, _, bmcs := redfishSite(t, "--boot-listen", boot, "--redfish-firmware-source", "local", "--redfish-firmware-update-status-interval", "1s")
	b := &bootSite{site: s}
	bmcs.BMC(1).SetFault(redfish.TaskStalls)
	s.cleanWith("hpe", fmt.Sprintf(`[{"interface":"firmware","step":"update","args":{"settings":[{"component":"bios","url":"%s/bios-2.1.bin?sig=xyzzy"}]}}]`, firmwareOrigin(t)))
	testwait.Until(t, "the task in the record", func() bool { return strings.Contains(fmt.Sprint(s.node("hpe")["clean_step"]), "await_task") })
	url := regexp.MustCompile(`http://` + boot + `/firmware/[^"]+/bios-2.1.bin`).FindString(bmcs.BMC(1).Stats().Log[0])
	require.NotContains(t, fmt.Sprint(s.node("hpe"))+s.p.out.String(), "xyzzy")

	s.p.kill()
	require.NoError(t, os.RemoveAll(s.dir+"/images"))
	s.start()
	require.Equal(t, firmwareBytes, b.request(200, "GET", url, nil))
	b.request(403, "GET", strings.Replace(url, "/bios", "0/bios", 1), nil)
	bmcs.BMC(1).SetFault("")
	s.await("hpe", map[string]any{"provision_state": "manageable", "last_error": nil})
	s.shows("/v1/nodes/hpe/firmware", "current_version:2.1")
	b.request(404, "GET", url, nil)
}

func TestRedfishParametersOnARemovableDrive(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	s, fleet, bmcs := redfishSite(t, "--boot-listen", "127.0.0.1:0")
	b, info := &bootSite{site: s}, bmcs.DriverInfo(2)
	info["deploy_iso"], info["config_via_floppy"] = "nfs://h/agent.iso", "True"
	b.request(200, "PATCH", "/v1/nodes/lenovo", []map[string]any{
		{"op": "add", "path": "/driver_info", "value": info},
		{"op": "add", "path": "/boot_interface", "value": "redfish-virtual-media"},
		{"op": "add", "path": "/deploy_interface", "value": "direct"},
	})
	b.request(201, "POST", "/v1/ports", map[string]any{"node_uuid": s.node("lenovo")["uuid"], "address": fleet.MAC(2)})
	b.request(202, "PUT", "/v1/nodes/lenovo/states/provision", map[string]any{"target": "provide"})
	s.await("lenovo", map[string]any{"provision_state": "clean wait", "power_state": "power on", "reservation": nil})
	require.Equal(t, info["deploy_iso"], fleet.BMC(2).CD())
	url := regexp.MustCompile(`http://[^"]+\.img`).FindString(fmt.Sprint(bmcs.BMC(2).Stats().Log))
	drive := b.request(200, "GET", url, nil)
	require.Contains(t, strings.ToLower(drive[:512]), "ir-vfd-dev")
	require.NoError(t, os.WriteFile(folder+"/drive", []byte(drive), 0o600))
	out, err := exec.CommandContext(t.Context(), "mtype", "-i", folder+"/drive", "::parameters.txt").CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "ipa-api-url="+s.api+"\n")

	b.request(202, "PUT", "/v1/nodes/lenovo/states/provision", map[string]any{"target": "abort"})
	s.await("lenovo", map[string]any{"provision_state": "clean failed", "reservation": nil})
	testwait.Until(t, "empty drives", func() bool { return !strings.Contains(b.request(200, "GET", "/v1/nodes/lenovo/vmedia", nil), "true") })
}
