// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestWhatAMachineMustShow(t *testing.T) { // L6
	const goes, holds, foreign = "goes on", "holds", "foreign"
	on, off := node.Sight{Power: node.PowerOn}, node.Sight{Power: node.PowerOff}
	deployed, deployedOff := node.Sight{Power: node.PowerOn, BootsDisk: true}, node.Sight{Power: node.PowerOff, BootsDisk: true}
	for name, c := range map[string]struct {
		record node.PowerState
		check  node.Check
		sight  node.Sight
		want   [3]string // after a restart, a downtime, and doubt
	}{
		"the agent answers":            {node.PowerOn, node.Check{InRamdisk: true}, node.Sight{Agent: true}, [3]string{goes, goes, goes}},
		"a power cut":                  {node.PowerOn, node.Check{InRamdisk: true}, off, [3]string{goes, goes, holds}},
		"a new agent":                  {node.PowerOn, node.Check{InRamdisk: true, NewAgent: true}, on, [3]string{goes, goes, holds}},
		"a new agent on a full disk":   {node.PowerOn, node.Check{InRamdisk: true, NewAgent: true}, deployed, [3]string{goes, holds, holds}},
		"a silent agent":               {node.PowerOn, node.Check{InRamdisk: true}, on, [3]string{goes, holds, holds}},
		"a silent agent and BMC":       {node.PowerOn, node.Check{InRamdisk: true}, node.Sight{}, [3]string{goes, holds, holds}},
		"deployed since":               {node.PowerOn, node.Check{InRamdisk: true}, deployed, [3]string{foreign, foreign, foreign}},
		"deployed since, and off":      {node.PowerOn, node.Check{InRamdisk: true}, deployedOff, [3]string{holds, holds, holds}},
		"started by somebody else":     {node.PowerOff, node.Check{}, on, [3]string{foreign, foreign, foreign}},
		"an instance before a rebuild": {node.PowerOn, node.Check{}, deployed, [3]string{goes, goes, holds}},
		"off before its first boot":    {node.PowerOff, node.Check{}, off, [3]string{goes, goes, holds}},
	} {
		for i, caution := range []node.Caution{node.AfterRestart, node.AfterDowntime, node.AfterDoubt} {
			c.check.Caution = caution
			got := goes
			if o := (&node.Node{PowerState: c.record, Check: c.check}).Objection(c.sight); o.Foreign {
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
	n.ProvisionState, n.PowerState, n.Check.Caution = node.ServiceFailed, node.PowerOn, node.AfterDoubt
	n.Intent = &node.Intent{ID: "op", Count: 1, Owner: s.env.Self, Verb: node.VerbSteps, Cleanup: true, Steps: []node.StepSpec{{Step: node.StepCleanUp}}}
	d, err := Step(s.tick(), n, node.Done{Op: "op", Count: 1, NotBegun: true, Sight: &node.Sight{Power: node.PowerOn}})
	require.NoError(t, err)
	assert.Equal(t, node.ServiceFailed, d.Node.ProvisionState)
	assert.True(t, d.Node.Suspect && d.Node.Maintenance)
	assert.Nil(t, d.Node.Intent)
	assert.Empty(t, d.Effects)
}
