// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

// dropping returns the address of a proxy for a BMC that accepts, and drops, the changes of one property.
func dropping(t *testing.T, bmc, property string) string {
	target, err := url.Parse(bmc)
	require.NoError(t, err)
	proxy := &httputil.ReverseProxy{
		Rewrite:   func(q *httputil.ProxyRequest) { q.SetURL(target) },
		Transport: trustingTransport(t),
	}
	server := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		body, _ := io.ReadAll(q.Body)
		if q.Body = io.NopCloser(bytes.NewReader(body)); bytes.Contains(body, []byte(property)) {
			w.WriteHeader(http.StatusNoContent)
			return
		}
		proxy.ServeHTTP(w, q)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestBootModeAndSecureBootAreReadBackAfterTheBoot(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		rig := newFlowRig(t, 5, func(c *Config) { c.Redfish.Pause, c.Redfish.Retry = 10*time.Millisecond, 6*time.Second })
		bmcs := simtest.Redfish(t, rig.bmcs, "dell") // it applies both at the next boot
		available := func(r flowRig, i int, capabilities, dropped string) string {
			name := r.redfishNode(bmcs, i, `,"automated_clean":false`)
			r.move(name, "provide", "", "available")
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q,"capabilities":%q}`, r.url, r.sum, capabilities))
			if dropped != "" {
				r.set(name, "/driver_info/redfish_address", strconv.Quote(dropping(r.t, bmcs.URL(i), dropped)))
			}
			return name
		}
		rig.together(map[string]func(flowRig){
			"a staged mode": func(r flowRig) {
				r.move(available(r, 0, "boot_mode:bios", ""), "active", "", "active", `"boot_mode":"bios"`)
				r.runs(0, agents.System)
			},
			"staged secure boot, on and off": func(r flowRig) {
				name := available(r, 1, "secure_boot:true", "")
				r.move(name, "active", "", "active", `"secure_boot":true`)
				r.set(name, "/automated_clean", "true")
				r.move(name, "deleted", "", "available", `"secure_boot":false`)
				require.NotContains(r.t, r.want(200, "GET", "nodes/"+name, ""), "redfish_instance_secure_boot")
			},
			"a dropped mode fails before the image is written": func(r flowRig) {
				r.move(available(r, 2, "boot_mode:bios", "BootSourceOverrideMode"), "active", "", "deploy failed",
					`"boot_mode":"uefi"`, "deploy.deploy, check boot mode", "but after the boot the boot mode is")
			},
			"dropped secure boot fails the deployment": func(r flowRig) {
				r.move(available(r, 3, "secure_boot:true", "SecureBootEnable"), "active", "", "deploy failed", `"secure_boot":false`, "but after the boot secure boot is")
			},
			"a BMC that misreports is believed": func(r flowRig) {
				name := available(r, 4, "secure_boot:true", "SecureBootEnable")
				r.set(name, "/driver_info/redfish_read_back", "false")
				r.move(name, "active", "", "active", `"secure_boot":true`)
			},
		})
	})
}

func TestARAIDStepDoesNotBootTheLastTenantsDisk(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		bmcs := simtest.Redfish(t, r.bmcs, "hpe")
		name := r.redfishNode(bmcs, 0, "")
		for i, step := range []string{
			`raid.apply_configuration,"args":{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}`, "raid.delete_configuration",
		} {
			r.move(name, "clean", stepsOf("clean", step)+`,"disable_ramdisk":true`, "manageable", `"power_state":"power off"`, `"last_error":null`)
			log := strings.Join(bmcs.BMC(0).Stats().Log, "\n")
			require.Equal(t, []int{i + 1, i + 1}, []int{strings.Count(log, "BiosSetup"), r.bmcs.BMC(0).Condition().Boots}, log)
		}
	})
}
