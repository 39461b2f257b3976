// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"os"
	"testing"

	"ferrite/sim/simtest"
)

// Three conductors of the release are upgraded one by one with default settings, and one goes back and forth once more.
func TestRollingUpgradeFromTheRelease(t *testing.T) { // L4
	release := os.Getenv("RELEASED_BIN")
	if release == "" {
		t.Skip("make upgrade builds the release and runs this")
	}
	e := prepared(t, 3)
	for _, s := range e.all {
		s.bin = release
	}
	e.startAll()
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "old", "driver": "fake-hardware"})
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
	bmcs := simtest.Redfish(t, simtest.Fleet(t, nil), "")
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "new", "driver": "redfish", "driver_info": bmcs.DriverInfo(0)})
	e.must(http.StatusAccepted, "PUT", "/v1/nodes/new/states/power", map[string]any{"target": "power on"})
	e.await("new", power("power on"))
	for _, s := range e.all { // two of them pass the request on
		s.shows("/v1/nodes/new/vendor_passthru?method=get_all_subscriptions", "Members@odata.count:0")
	}
}
