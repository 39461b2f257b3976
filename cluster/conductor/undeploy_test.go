// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"strconv"
	"testing"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

func TestAMissingRamdiskFailsTheCleaningAndNotTheUndeploy(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		empty := newServer(t, http.NotFoundHandler())
		t.Cleanup(empty.Close)
		r := newFlowRig(t, 1, func(c *Config) { c.Policy.AutomatedClean = true })
		name := installable(t, r.c, r.bmcs, 0)
		r.move(name, "adopt", "", "active")
		r.set(name, "/driver_info/deploy_ramdisk", strconv.Quote(empty.URL))
		r.move(name, "service", `,"disable_ramdisk":true`+stepsOf("service", "power.power_on"), "active", `"power_state":"power on"`)
		r.move(name, "deleted", "", "clean failed", "deploy_ramdisk: "+empty.URL+" says 404", `"instance_info":{}`, `"power_state":"power off"`)
		r.runs(0, agents.Off)
		r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")
		r.move(name, "manage", "", "manageable")
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`, "deploy_ramdisk: "+empty.URL+" says 404")
	})
}

func TestDeployIsRefusedWhileTheConfigDriveIsMissing(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		empty := newServer(t, http.NotFoundHandler())
		t.Cleanup(empty.Close)
		r := newFlowRig(t, 1, nil)
		name := r.available(0, "direct")
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active","configdrive":"`+empty.URL+`"}`, "configdrive: "+empty.URL+" says 404")
		r.move(name, "active", "", "active")
	})
}
