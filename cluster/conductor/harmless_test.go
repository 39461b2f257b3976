// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import "testing"

func TestAProtectedNodeRunsOnlyTheOwnStepsThatAreDeclaredHarmless(t *testing.T) { // G1
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			c.Policy.HarmlessSteps = []string{"deploy.example_sleep", "deploy.erase_devices_metadata"}
		})
		name := r.deployed(0, ownDisk(0)...)
		r.set(name, "/protected", "true")

		for _, step := range []string{"deploy.example_reboot", "deploy.erase_devices_metadata"} {
			body := `{"target":"service"` + stepsOf("service", "deploy.example_sleep", step) + "}"
			r.want(403, "PUT", "nodes/"+name+"/states/provision", body, "harmless_agent_steps")
		}

		r.move(name, "service", stepsOf("service", "deploy.example_sleep"), "active")
		r.want(200, "GET", "x/nodes/"+name+"/timeline", "", "step deploy.example_sleep")
	})
}
