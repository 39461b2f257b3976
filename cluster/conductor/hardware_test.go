// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// mixedSite manages machines of sim.MixedHardware as m0, m1 and so on. m0 has IPMI, and the others have Redfish.
func mixedSite(t *testing.T, machines ...int) (*Conductor, jobUser, *sim.Fleet) {
	t.Helper()
	return siteWith(t, sim.MixedHardware, machines...)
}

func siteWith(t *testing.T, hardware func(i int) sim.Hardware, machines ...int) (*Conductor, jobUser, *sim.Fleet) {
	t.Helper()
	slow.Test(t, "it waits for real conductors")
	cfg := settings(t)
	cfg.Redfish.Pause, cfg.Redfish.PollInterval = 20*time.Millisecond, 0
	c := start(t, cfg)
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hardware = 9, hardware })
	u, bmcs := newJobUser(t, c), simtest.Redfish(t, fleet, "hpe")
	ask(t, c, "POST", "/v1/nodes", simulatedNode(fleet, 0, "m0", ""))
	for _, i := range machines {
		_, err := u.CreateNode(t.Context(), client.NewNode{Name: fmt.Sprint("m", i), Driver: "redfish", DriverInfo: bmcs.DriverInfo(i), Fields: map[string]any{"deploy_interface": "fake"}})
		require.NoError(t, err)
	}
	require.NotContains(t, u.run("*", "provision", "manage"), "failed")
	return c, u, fleet
}

func TestHardwareIsKnownAfterVerificationAndInspection(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		c, u, fleet := mixedSite(t, 1, 8)
		assert.Equal(t, "m1", u.selected("firmware.bios<2.10 cpus=64 memory_mb=262144"))

		fleet.BMC(0).SetFRU(sim.FRU{Data: sim.Hardware{Vendor: "Acme", Model: "C200", Serial: "NEW1"}.FRUData()})
		require.NoError(t, u.RefreshHardware(t.Context(), "m0"))
		assert.Equal(t, "m0", u.selected("serial=new1 firmware.bmc=7.10"))
		_, columns := ask(t, c, "GET", "/v1/x/fleet?fields=serial,firmware_versions", "")
		assert.Contains(t, columns, `["NEW1","AC000001","AC000008"]`)
		assert.Contains(t, columns, `[{"bmc":"7.10"},{"bios":"2.9.4","bmc":"7.10","nic:NIC.1":"22.0.1"}`)

		require.Equal(t, "m8:succeeded", u.run("model=G400", "provision", "inspect"))
		h, err := u.Hardware(t.Context(), "m8")
		require.NoError(t, err)
		assert.Equal(t, []client.NIC{{Name: "NIC1", MAC: fleet.MAC(8), SpeedMbps: 25000, Switch: "leaf0", SwitchPort: "Ethernet9"}}, h.NICs)
		assert.Len(t, h.Accelerators, 4)
		assert.NotEmpty(t, h.Disks)
	})
}

func TestAFirmwareJobSparesActiveNodesAndStopsAtAFailure(t *testing.T) { // J6
	onFakeClock(t, func(t *testing.T) {
		c, u, _ := mixedSite(t, 1, 2, 3, 4, 8)
		const content, sum = "a", "0cc175b9c0f1b6a831c399e269772661"
		gate := make(chan struct{})
		images := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { <-gate; fmt.Fprint(w, content) }))
		defer images.Close()
		open := sync.OnceFunc(func() { close(gate) })
		defer open()
		update := func(selector, checksum string, o client.JobOptions) (*client.Job, error) {
			args := map[string]any{"component": "bios", "url": images.URL + "/bios-3.0.bin", "checksum": checksum}
			return u.CreateJob(t.Context(), client.JobRequest{Selector: selector, Verb: "firmware", Args: args, JobOptions: o})
		}
		provision(t, c, "m1", `{"target":"adopt"}`, "active")
		for selector, why := range map[string]string{"m[1-2]": "m1: active", "m0": "no firmware interface", "m2,m8": "different models", "m2,m9": "m9: no such node"} {
			_, err := update(selector, sum, client.JobOptions{})
			require.ErrorContains(t, err, why)
			assert.Equal(t, http.StatusConflict, client.Status(err))
		}
		_, err := update("m2", sum, client.JobOptions{Wait: new(false)})
		require.ErrorContains(t, err, "must wait")
		assert.Equal(t, "m1:failed:409 m2:succeeded", u.results(update("m[1-2]", sum, client.JobOptions{DryRun: true})))

		job, err := update("m[1-4]", sum, client.JobOptions{ConfirmActive: true})
		require.NoError(t, err)
		provision(t, c, "m3", `{"target":"adopt"}`, "active") // while m1 waits for the image
		open()
		testwait.Until(t, "the first update", func() bool { return u.selected("m1 firmware.bios=3.0") != "" })
		assert.Equal(t, "m1:succeeded m2:succeeded m3:failed:409 m4:skipped", u.results(job, nil))
		assert.Equal(t, "m1 m2", u.selected("firmware.bios>=3"))
		_, err = u.RetryJob(t.Context(), job.UUID, client.JobOptions{})
		require.ErrorContains(t, err, "m3: active")

		assert.Equal(t, "m4:failed m2:skipped", u.results(update("m4,m2", strings.Repeat("0", 32), client.JobOptions{})))
	})
}

func TestAFirmwareJobReturnsFreeNodesWithTheWantedVersion(t *testing.T) { // F3
	onFakeClock(t, func(t *testing.T) {
		c, u, _ := mixedSite(t, 1, 2, 3, 8)
		images := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "image") }))
		defer images.Close()
		request := func(selector, file, version string) client.JobRequest {
			args := map[string]any{"component": "bios", "url": images.URL + "/" + file, "version": version}
			return client.JobRequest{Selector: selector, Verb: "firmware", Args: args, JobOptions: client.JobOptions{ExpectInUse: new(0)}}
		}
		require.NotContains(t, u.run("m[1-3]", "provision", "provide"), "failed")
		assert.Equal(t, "m1:succeeded", u.results(u.CreateJob(t.Context(), request("m1", "bios-3.0.bin", "3.0"))))
		provision(t, c, "m1", `{"target":"active"}`, "active")

		both := request("m[1-2]", "bios-3.0.bin", "v3.0.0")
		plan, err := u.Plan(t.Context(), both)
		require.NoError(t, err)
		assert.Equal(t, []any{0, false, "m1", true}, []any{plan.InUse, plan.DestroysData, plan.Groups[1].Nodes, plan.Groups[1].Unchanged})
		job, err := u.CreateJob(t.Context(), both)
		assert.Equal(t, "m1:succeeded m2:succeeded", u.results(job, err))
		for n, err := range u.JobNodes(t.Context(), job.UUID) {
			require.NoError(t, err)
			assert.Equal(t, n.Name == "m1", n.Unchanged, n.Name)
		}
		assert.Equal(t, "m2", u.selected("state=available power=off firmware.bios=3.0"))

		plan, err = u.Plan(t.Context(), request("m3,m8", "bios-3.0.bin", "3.0"))
		require.NoError(t, err)
		assert.Contains(t, plan.Refusal, "different models")
	})
}
