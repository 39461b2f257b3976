// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"ferrite/internal/testkit/slow"
)

func TestAutomatedCleaningByRunbook(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		const provide = `{"target":"provide"}`
		r := newFlowRig(t, 3, func(c *Config) {
			c.Policy.AutomatedClean, c.Policy.CleanSource, c.Policy.CleanRunbookByClass = true, "runbook", []string{"gpu:CUSTOM_GPU", "typo:CUSTOM_NONE"}
		})
		r.want(201, "POST", "runbooks", `{"name":"CUSTOM_GPU","steps":[{"interface":"deploy","step":"erase_devices_metadata","order":2},`+
			`{"interface":"deploy","step":"erase_pstore","order":1}]}`)
		gpu := func(r flowRig, i int) string {
			name := installable(r.t, r.c, r.bmcs, i)
			r.set(name, "/resource_class", `"gpu"`)
			r.want(400, "PUT", "nodes/"+name+"/states/provision", provide, "one of the traits CUSTOM_GPU")
			r.want(204, "PUT", "nodes/"+name+"/traits/CUSTOM_GPU", "")
			return name
		}
		r.together(map[string]func(flowRig){
			"provide": func(r flowRig) {
				name := gpu(r, 0)
				r.move(name, "provide", "", "available")
				r.did(0, "erase_pstore@1 erase_devices_metadata@1")
				r.want(200, "GET", "nodes/"+name+"/history", "", "runs runbook CUSTOM_GPU")
			},
			"undeploy": func(r flowRig) {
				name := gpu(r, 1)
				r.move(name, "adopt", "", "active")
				r.move(name, "deleted", "", "available")
				r.did(1, "erase_pstore@1 erase_devices_metadata@1")
			},
			"no other steps stand in for a missing runbook": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 2)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", provide, "set automated_cleaning_runbook")
				r.set(name, "/resource_class", `"typo"`)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", provide, "does not exist")
			},
		})
	})
}
