// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// The deadline of every step passes at once here. A healthy agent survives that by answering the poll, however slow the test runs.
func TestHungAgentIsBootedAgain(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) { c.Policy.CleanWait, c.Policy.BootRetry = time.Millisecond, time.Hour })
		require.NoError(t, r.farm.SetFault(0, agents.Hangs))
		name := installable(t, r.c, r.bmcs, 0)
		const erase = `{"interface":"deploy","step":"erase_devices"}`
		r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"clean","clean_steps":[`+erase+","+erase+","+erase+`]}`)
		testwait.Until(r.t, "the second boot", func() bool {
			r.c.fleet.Reconcile() // checks the deadlines, as the conductor does every 30 s
			return r.farm.Look(0).Boots > 1
		})
		r.settles(name, "manageable", `"last_error":null`)
		r.want(200, "GET", "nodes/"+name+"/history", "", "the agent is booted again")
		outcomes := map[string]int{}
		for _, c := range r.farm.Look(0).Commands {
			if c.Step != "" {
				outcomes[c.Status]++
			}
		}
		require.Equal(t, map[string]int{agents.Cut: 1, "SUCCEEDED": 3}, outcomes)
	})
}
