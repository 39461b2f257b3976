// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// These tests read what Nova and Metal3's operator read of a stopped node, and send their requests (I7).

const takenByProd = "the machine of node prod"

// deployVerdict returns the part of validate that both clients check before they deploy.
func (r identityRig) deployVerdict(name string) (passes bool, reason string) {
	var verdicts struct {
		Deploy struct {
			Result bool
			Reason string
		}
	}
	require.NoError(r.t, json.Unmarshal([]byte(r.want(200, "GET", "nodes/"+name+"/validate", "")), &verdicts))
	return verdicts.Deploy.Result, verdicts.Deploy.Reason
}

func TestNovaSeesNoPowerStateDuringAStop(t *testing.T) {
	onIdentityRig(t, 2, "ipmi", func(r identityRig) {
		const list = "nodes?fields=power_state"
		r.freeAndProd()
		before := r.want(200, "GET", list, "", "power off", "power on")

		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		require.NotContains(r.t, r.want(200, "GET", list, ""), "power o")
		r.want(200, "GET", "nodes/prod/states", "", `"power_state":null`, `"provision_state":"active"`)
		passes, reason := r.deployVerdict("free")
		require.False(r.t, passes)
		require.Contains(r.t, reason, takenByProd)
		require.Equal(r.t, node.PowerOn, r.record("prod").PowerState)

		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		after := r.want(200, "GET", list, "")
		require.Equal(r.t, before, after)
		passes, reason = r.deployVerdict("free")
		require.True(r.t, passes, reason)
	})
}

func TestMetal3SeesAStopAfterADeadBMC(t *testing.T) {
	failFlows := func(c *Config) { c.PreflightFailure = "fail" }
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.move("free", "active", "", "active")
		r.rounds(3)
		health := map[string]string{"ipmi": `"health":null`, "redfish": `"health":"Critical"`}[r.protocol]
		r.bmcs.BMC(0).SetDead(true)
		r.rounds(20)
		require.Equal(r.t, node.FaultPower, r.record("free").Fault)
		before := r.changes(1)

		r.bmcs.ExchangeAddresses(0, 1)
		r.bmcs.BMC(0).SetDead(false)
		r.rounds(20)
		r.want(200, "GET", "nodes/free", "", `"fault":null`, `"maintenance":false`, health, takenByProd)
		r.power(400, "free", "power off", takenByProd)
		r.move("free", "deleted", "", "error", takenByProd)
		r.ask(400, "free", "deleted", "", takenByProd)

		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		r.want(200, "GET", "nodes/free", "", takenByProd) // the operator waits for the cause of a failed state
		r.move("free", "deleted", "", "available")
		require.Equal(r.t, before, r.changes(1))
	}, failFlows)
}
