// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWhatAMachineMustShow(t *testing.T) { // L6
	const goes, holds, foreign = "goes on", "holds", "foreign"
	on, off := Sight{Power: PowerOn}, Sight{Power: PowerOff}
	deployed, deployedOff := Sight{Power: PowerOn, BootsDisk: true}, Sight{Power: PowerOff, BootsDisk: true}
	for name, c := range map[string]struct {
		record PowerState
		check  Check
		sight  Sight
		want   [3]string // after a restart, a downtime, and doubt
	}{
		"the agent answers":            {PowerOn, Check{InRamdisk: true}, Sight{Agent: true}, [3]string{goes, goes, goes}},
		"a power cut":                  {PowerOn, Check{InRamdisk: true}, off, [3]string{goes, goes, goes}},
		"a new agent":                  {PowerOn, Check{InRamdisk: true, NewAgent: true}, on, [3]string{goes, goes, goes}},
		"a new agent on a full disk":   {PowerOn, Check{InRamdisk: true, NewAgent: true}, deployed, [3]string{goes, holds, holds}},
		"a silent agent":               {PowerOn, Check{InRamdisk: true}, on, [3]string{goes, holds, holds}},
		"a silent agent and BMC":       {PowerOn, Check{InRamdisk: true}, Sight{}, [3]string{goes, holds, holds}},
		"deployed since":               {PowerOn, Check{InRamdisk: true}, deployed, [3]string{foreign, foreign, foreign}},
		"deployed since, and off":      {PowerOn, Check{InRamdisk: true}, deployedOff, [3]string{holds, holds, holds}},
		"started by somebody else":     {PowerOff, Check{}, on, [3]string{foreign, foreign, foreign}},
		"an instance before a rebuild": {PowerOn, Check{}, deployed, [3]string{goes, goes, holds}},
		"off before its first boot":    {PowerOff, Check{}, off, [3]string{goes, goes, goes}},
	} {
		for i, caution := range []Caution{AfterRestart, AfterDowntime, AfterDoubt} {
			c.check.Caution = caution
			got := goes
			if o := (&Node{PowerState: c.record, Check: c.check}).Objection(c.sight); o.Foreign {
				got = foreign
			} else if o.Why != "" {
				got = holds
			}
			assert.Equal(t, c.want[i], got, "%s, caution %d", name, caution)
		}
	}
}

// Unlike the other failed states, "service failed" can go on hold, but its clean-up is no flow that could be continued.
func TestAnObjectionEndsTheCleanUpOfAFailedService(t *testing.T) { // L6
	s := newStory()
	n := s.fresh("ipmi")
	n.ProvisionState, n.PowerState, n.Check.Caution = ServiceFailed, PowerOn, AfterDoubt
	n.Intent = &Intent{ID: "op", Count: 1, Owner: s.env.Self, Verb: VerbSteps, Cleanup: true, Steps: []StepSpec{{Step: stepCleanUp}}}
	d, err := Step(s.tick(), n, Done{Op: "op", Count: 1, NotBegun: true, Sight: &Sight{Power: PowerOn}})
	require.NoError(t, err)
	assert.Equal(t, ServiceFailed, d.Node.ProvisionState)
	assert.True(t, d.Node.Suspect && d.Node.Maintenance)
	assert.Nil(t, d.Node.Intent)
	assert.Empty(t, d.Effects)
}
