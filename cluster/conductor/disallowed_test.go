// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"ferrite/internal/testkit/slow"
)

func TestForbiddenStepsDoNotReachAnAgent(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			c.Policy.AutomatedClean, c.Policy.NoCleanSteps = true, []string{"deploy.erase_devices"}
		})
		name := installable(t, r.c, r.bmcs, 0)
		r.want(201, "POST", "runbooks", `{"name":"CUSTOM_WIPE","steps":[{"interface":"deploy","step":"erase_devices","order":1}]}`)
		r.want(204, "PUT", "nodes/"+name+"/traits/CUSTOM_WIPE", "")
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"clean","runbook":"CUSTOM_WIPE"}`, "api.disallow_clean_steps")
		r.move(name, "provide", "", "available")
		r.did(0, "erase_devices_metadata@1")
	})
}
