// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
)

// bootSite is a conductor with a boot server, and one machine with a Redfish BMC.
type bootSite struct {
	*site
	fleet *sim.Fleet
	boot  string // host:port
}

// newBootSite serves the files "kernel" and "ramdisk" of a folder. The node is named m and is manageable.
func newBootSite(t *testing.T, folder, bootInterface string, args ...string) *bootSite {
	b := &bootSite{fleet: simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 }), boot: fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))}
	info := simtest.Redfish(t, b.fleet, "").DriverInfo(0)
	b.site = newSite(t, append([]string{
		"--boot-listen", b.boot, "--boot-folders", folder, "--deploy-kernel", "file://" + folder + "/kernel", "--deploy-ramdisk", "file://" + folder + "/ramdisk",
	}, args...)...)
	b.request(201, "POST", "/v1/nodes", map[string]any{
		"name": "m", "driver": "redfish", "driver_info": info, "boot_interface": bootInterface, "inspect_interface": "agent", "rescue_interface": "agent",
	})
	b.request(201, "POST", "/v1/ports", map[string]any{"node_uuid": b.node("m")["uuid"], "address": b.fleet.MAC(0)})
	b.move("manage", "manageable", nil)
	return b
}

// request calls the newest API, or any URL.
func (b *bootSite) request(want int, method, url string, body any) string {
	b.t.Helper()
	code, text := b.exchange(method, url, body)
	require.Equal(b.t, want, code, "%s %s: %.500q", method, url, text)
	return text
}

// exchange returns the status and the body of an answer.
func (b *bootSite) exchange(method, url string, body any) (int, string) {
	b.t.Helper()
	if strings.HasPrefix(url, "/") {
		url = b.api + url
	}
	var data []byte
	if body != nil {
		data, _ = json.Marshal(body)
	}
	req, err := http.NewRequest(method, url, bytes.NewReader(data))
	require.NoError(b.t, err)
	req.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
	res, err := http.DefaultClient.Do(req)
	require.NoError(b.t, err)
	defer res.Body.Close()
	text, _ := io.ReadAll(res.Body)
	return res.StatusCode, string(text)
}

func (b *bootSite) move(verb, state string, more map[string]any) {
	b.t.Helper()
	body := map[string]any{"target": verb}
	maps.Copy(body, more)
	b.request(202, "PUT", "/v1/nodes/m/states/provision", body)
	b.await("m", map[string]any{"provision_state": state, "reservation": nil})
}

func (b *bootSite) set(path string, value any) {
	b.t.Helper()
	b.request(200, "PATCH", "/v1/nodes/m", []map[string]any{{"op": "add", "path": path, "value": value}})
}

func (b *bootSite) cd() string { return b.fleet.BMC(0).CD() }

// newMediaSite has a machine that cannot boot from the network.
func newMediaSite(t *testing.T, args ...string) (_ *bootSite, _ *agents.Farm, folder string) {
	return newAgentSite(t, "redfish-virtual-media", "/nothing", args...)
}

// newAgentSite has a machine with a simulated agent. It looks for its boot script below this path of the boot server.
func newAgentSite(t *testing.T, bootInterface, path string, args ...string) (_ *bootSite, _ *agents.Farm, folder string) {
	folder = t.TempDir()
	for _, name := range []string{"kernel", "ramdisk", "instance"} {
		require.NoError(t, os.WriteFile(folder+"/"+name, []byte("bytes of the "+name), 0o600))
	}
	require.NoError(t, os.WriteFile(folder+"/disk", diskimage.Sample([]byte("bytes of the disk")), 0o600))
	b := newBootSite(t, folder, bootInterface, args...)
	cfg := agents.Defaults()
	cfg.BootURL, cfg.Speed = "http://"+b.boot+path, 50
	farm, err := agents.New(cfg, b.fleet)
	require.NoError(t, err)
	go farm.Run(t.Context())
	t.Cleanup(func() { farm.Close() })
	return b, farm, folder
}

func TestVirtualMediaBootsEveryFlow(t *testing.T) {
	t.Parallel()
	b, farm, folder := newMediaSite(t)
	b.move("inspect", "manageable", nil)
	b.request(200, "GET", "/v1/nodes/m/inventory", nil)
	b.move("provide", "available", nil)
	require.NotEmpty(t, farm.Look(0).Disk.Erased)
	require.Empty(t, b.cd())
	b.set("/instance_info/image_source", "file://"+folder+"/disk")
	b.set("/instance_info/capabilities", map[string]any{"secure_boot": "true"})
	b.move("active", "active", nil)
	require.Contains(t, b.request(200, "GET", "/v1/nodes/m?fields=secure_boot", nil), "true")
	require.True(t, farm.Look(0).Disk.Checked)
	require.Empty(t, b.cd())
	b.move("rescue", "rescue", map[string]any{"rescue_password": "open"})
	require.Contains(t, b.request(200, "GET", "/v1/nodes/m?fields=secure_boot", nil), "false")
	b.move("unrescue", "active", nil)
	require.Empty(t, b.cd())
	testwait.Until(t, "the instance", func() bool { return farm.Look(0).State == agents.System })
	require.Equal(t, 1, strings.Count(b.p.out.String(), "ISO template"), "builds")
}

func TestVirtualMediaURLs(t *testing.T) {
	t.Parallel()
	b, farm, folder := newMediaSite(t)
	hold := map[string]any{"clean_steps": manualSteps("hold")}
	b.set("/driver_info/deploy_ramdisk", "file://"+folder+"/missing")
	for _, bootInterface := range []string{"ipxe", "redfish-virtual-media"} {
		b.set("/boot_interface", bootInterface)
		require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": "provide"}), "/missing")
	}
	b.set("/driver_info/deploy_ramdisk", "")

	b.move("clean", "clean hold", hold)
	first := b.cd()
	require.NotContains(t, b.request(200, "GET", "/v1/nodes/m/vmedia", nil), strings.Split(first, "/")[4])
	b.p.kill()
	require.NoError(t, os.RemoveAll(b.dir+"/images"))
	b.start()
	iso := b.request(200, "GET", first, nil)
	token := regexp.MustCompile(`'ipa-agent-token=\w{32,}'`).FindString(iso)
	require.NotEmpty(t, token)
	require.Zero(t, strings.Count(iso, "\nappend "), "a UEFI node needs no ISOLINUX")
	b.move("unhold", "manageable", nil)
	b.request(403, "GET", first, nil)

	// The same CD without its token serves as a ready-made one.
	require.NoError(t, os.WriteFile(folder+"/ready.iso", []byte(strings.Replace(iso, token, strings.Repeat(" ", len(token)), 1)), 0o600))
	b.set("/driver_info/deploy_iso", "file://"+folder+"/ready.iso")
	b.set("/driver_info/deploy_ramdisk", "file://"+folder+"/missing")
	b.move("provide", "available", nil)
	require.NotEmpty(t, farm.Look(0).Disk.Erased)

	b.set("/deploy_interface", "ramdisk")
	b.set("/automated_clean", false)
	b.set("/instance_info", map[string]any{"kernel": "file://" + folder + "/kernel", "ramdisk": "file://" + folder + "/instance"})
	b.move("active", "active", nil)
	testwait.Until(t, "the instance", func() bool { return farm.Look(0).State == agents.System })
	require.Equal(t, 1, strings.Count(b.request(200, "GET", b.cd(), nil), "bytes of the instance"))
	live := httptest.NewServer(http.FileServer(http.Dir(folder)))
	defer live.Close()
	b.set("/instance_info", map[string]any{"boot_iso": live.URL + "/ready.iso"})
	b.move("rebuild", "active", nil)
	require.Equal(t, live.URL+"/ready.iso", b.cd())
	b.set("/instance_info/boot_iso", live.URL+"/ready.iso?temp_url_sig=hush") // a conductor serves this one
	b.move("rebuild", "active", nil)
	require.NotContains(t, b.cd(), "hush")
	require.Len(t, b.request(200, "GET", b.cd(), nil), len(iso))
	b.move("deleted", "available", nil)
	require.Empty(t, b.cd())
}

func TestVirtualMediaForLegacyBIOS(t *testing.T) {
	t.Parallel()
	b, _, _ := newMediaSite(t)
	b.set("/properties/capabilities", "boot_mode:bios")
	b.move("clean", "clean hold", map[string]any{"clean_steps": manualSteps("hold")})
	require.Equal(t, 1, strings.Count(b.request(200, "GET", b.cd(), nil), "\nappend ipa-api-url="))
}

func TestAbortEjectsAndHTTPBootDeploys(t *testing.T) {
	t.Parallel()
	b, farm, folder := newMediaSite(t, "--enabled-boot-interfaces", "ipxe,redfish-virtual-media,redfish-https", "--redfish-enable-verify-bmc-clock")
	b.move("clean", "clean hold", map[string]any{"clean_steps": manualSteps("hold")})
	require.NotEmpty(t, b.cd())
	b.move("abort", "clean failed", nil)
	require.Empty(t, b.cd())
	require.Contains(t, b.node("m")["last_error"], "aborted")

	b.move("manage", "manageable", nil)
	b.set("/boot_interface", "redfish-https")
	b.set("/automated_clean", false)
	b.move("provide", "available", nil)
	b.set("/instance_info/image_source", "file://"+folder+"/disk")
	b.move("active", "active", nil)
	require.True(t, farm.Look(0).Disk.Checked)
	testwait.Until(t, "the instance", func() bool { return farm.Look(0).State == agents.System })
}
