// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
)

func TestChildrenRunAgainAfterTheUpdateOfTheirParent(t *testing.T) {
	for name, c := range map[string]struct {
		state        string
		withoutAgent bool
	}{
		"available":                   {"available", false},
		"available, without an agent": {"available", true},
		"manageable":                  {"manageable", false},
	} {
		t.Run(name, func(t *testing.T) {
			onGateRig(t, 2, withoutCleaning, func(r *guardRig) {
				parent, child := r.parentOfTenant()
				if c.state == "available" {
					r.move(parent, "provide", "", "available")
				}
				u, boots := newJobUser(r.t, r.c), r.farm.Look(1).Boots

				job, err := u.CreateJob(r.t.Context(), biosUpdate(parent, c.withoutAgent, client.JobOptions{ConfirmActive: true}))
				time.Sleep(10 * time.Minute)
				require.Equal(r.t, parent+":succeeded", u.results(job, err))
				assert.Equal(r.t, parent, u.selected("firmware.bios=3.0"))
				r.settles(parent, c.state, `"power_state":"power on"`)
				r.settles(child, "active", `"power_state":"power on"`)
				assert.Equal(r.t, agents.System, r.farm.Look(1).State)
				assert.Equal(r.t, boots+1, r.farm.Look(1).Boots)
				assert.Equal(r.t, agents.Nothing, r.farm.Look(0).State, "the parent has no system, and must not start the agent again")
			})
		})
	}
}
