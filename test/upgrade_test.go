// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/sim/simtest"
)

func TestRollingUpgradeFromTheRelease(t *testing.T) { // L4
	release := os.Getenv("RELEASED_BIN")
	if release == "" {
		t.Skip("make upgrade builds the release and runs this")
	}
	rollingUpgrade(t, release)
}

func TestRollingUpgradeFromTheLatestRelease(t *testing.T) { // L4
	rollingUpgrade(t, latestRelease(t))
}

// rollingUpgrade upgrades three conductors of a release one by one under load with default settings. One goes back and forth once more.
func rollingUpgrade(t *testing.T, release string) {
	t.Helper()
	e := prepared(t, 3)
	for _, s := range e.all {
		s.bin = release
	}
	e.startAll()
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "old", "driver": "fake-hardware"})
	finish := upgradeLoad(t, e)
	for _, next := range []struct {
		conductor int
		bin       string
	}{{0, ""}, {1, release}, {1, ""}, {2, ""}, {0, release}, {0, ""}} {
		s := e.all[next.conductor]
		s.ends()
		s.bin = next.bin
		e.startAll()
		e.must(http.StatusAccepted, "PUT", "/v1/nodes/old/maintenance", map[string]any{"reason": s.name()})
	}
	finish()
	bmcs := simtest.Redfish(t, simtest.Fleet(t, nil), "")
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "new", "driver": "redfish", "driver_info": bmcs.DriverInfo(0)})
	e.must(http.StatusAccepted, "PUT", "/v1/nodes/new/states/power", map[string]any{"target": "power on"})
	e.await("new", power("power on"))
	for _, s := range e.all { // two of them pass the request on
		s.shows("/v1/nodes/new/vendor_passthru?method=get_all_subscriptions", "Members@odata.count:0")
	}
}

// upgradeLoad writes and reads records and switches machines through all conductors. The function that it returns ends the load
// and checks that no write was lost and that each machine was switched exactly as often as it was asked to.
func upgradeLoad(t *testing.T, e *ensemble) (finish func()) {
	t.Helper()
	const machines = 12
	bmcs := newFarm(t, machines)
	ctx, stop := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	t.Cleanup(clients.Wait)
	repeat := func(request func(round int)) {
		clients.Go(func() {
			for round := 0; ctx.Err() == nil; round++ {
				request(round)
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	var records []*register
	targets, asked := [2]string{"power off", "power on"}, make([]int, machines)
	for i := range machines {
		name := fmt.Sprint("machine", i)
		r := &register{e: e, node: fmt.Sprint("record", i)}
		records = append(records, r)
		e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": r.node, "driver": "fake-hardware"})
		e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": name, "driver": "ipmi", "driver_info": bmcs.driverInfo(i)})
		repeat(func(round int) { r.touch(0, round%2 == 0) })
		repeat(func(round int) {
			if round%10 != 0 || asked[i] == 40 { // the simulator lists only its last 64 commands
				return
			}
			if _, n, err := e.ask("GET", "/v1/nodes/"+name, nil); err != nil || asked[i] > 0 && !has(n, power(targets[asked[i]%2])) {
				return
			}
			for range 100 { // until the request is known to be accepted
				if code, _, _ := e.ask("PUT", "/v1/nodes/"+name+"/states/power", map[string]any{"target": targets[(asked[i]+1)%2]}); code == http.StatusAccepted {
					break
				}
				time.Sleep(100 * time.Millisecond)
			}
			asked[i]++
		})
	}
	return func() {
		stop()
		clients.Wait()
		for i, r := range records {
			r.touch(0, false)
			r.check(t)
			e.await(fmt.Sprint("machine", i), power(targets[asked[i]%2]))
			assert.Positive(t, asked[i])
			assert.Len(t, slices.Compact(bmcs.commands(i)), asked[i], "power changes of machine %d", i)
		}
		t.Logf("power changes of each machine: %v", asked)
	}
}

func TestRollingUpgradeDefersNewRequests(t *testing.T) {
	release := os.Getenv("RELEASED_BIN")
	if release == "" {
		t.Skip("make upgrade builds the release and runs this")
	}
	e := prepared(t, 3)
	old, api := e.all[0], &bootSite{site: e.all[1]}
	old.bin, old.args = release, append(old.args, "--conductor-group", "old")
	e.startAll()
	n := e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "m", "driver": "fake-hardware", "network_interface": "flat", "conductor_group": "old"})
	e.must(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": n["uuid"], "address": "52:54:00:00:00:01"})
	vif := map[string]any{"id": "vif1"}
	for path, body := range map[string]map[string]any{
		"/v1/nodes/m/vifs":      vif,
		"/v1/nodes/m/vmedia":    {"device_type": "cdrom", "image_url": "nfs://h/a.iso"},
		"/v1/portgroups":        {"node_uuid": n["uuid"]},
		"/v1/volume/connectors": {"node_uuid": n["uuid"], "type": "iqn", "connector_id": "iqn.1"},
	} {
		assert.Contains(t, api.request(http.StatusServiceUnavailable, "POST", path, body), "conductor "+old.name()+", whose older version")
	}
	old.ends()
	old.bin = ""
	e.startAll()
	e.must(http.StatusNoContent, "POST", "/v1/nodes/m/vifs", vif)
}
