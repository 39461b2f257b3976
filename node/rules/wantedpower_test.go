// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAnObserverRemembersWhatRanBeforeAnOutage(t *testing.T) { // P11
	for _, c := range []struct {
		state       node.State
		gap, listed bool
	}{{node.Active, true, true}, {node.Active, false, false}, {node.Manageable, true, false}} {
		r := installed(t, c.state)
		r.env.Policy.ForcePower = false
		r.n.PowerState = node.PowerOn

		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff, AfterGap: c.gap})
		require.Equal(t, node.PowerOff, r.n.PowerState)
		require.Equal(t, c.listed, r.n.StayedOff(), c)
	}
}

func TestAMachineThatARebootLeftOffIsStartedOrListed(t *testing.T) { // P11
	for _, c := range []struct {
		read           node.PowerState
		force, started bool
	}{{node.PowerOff, true, true}, {node.PowerOff, false, false}, {node.PowerUnknown, true, true}, {node.PowerUnknown, false, false}} {
		r := installed(t, node.Active)
		r.env.Policy.ForcePower = c.force
		r.n.PowerState = node.PowerOn

		r.send(node.SetPower{Target: node.Rebooting})
		for r.n.Intent.Phase != phaseOn {
			r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count})
		}
		r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count, Err: "refused", State: c.read})
		require.Equal(t, node.PowerOn, r.n.PowerState, "a failed request leaves the state")

		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})

		require.Equal(t, c.started, r.n.TargetPowerState == node.PowerOn, c)
		require.Equal(t, !c.started, r.n.StayedOff(), c)
	}
}

func TestAChildThatLostPowerWithItsParentIsNotStarted(t *testing.T) { // P8, P11
	lateOff := &node.Overdue{State: node.PowerOff}
	for name, c := range map[string]struct {
		parent          node.Node
		started, listed bool
	}{
		"on":               {parent: node.Node{PowerState: node.PowerOn}, started: true},
		"starting":         {parent: node.Node{PowerState: node.PowerOff, TargetPowerState: node.PowerOn}, started: true},
		"off":              {parent: node.Node{PowerState: node.PowerOff}},
		"shutting down":    {parent: node.Node{PowerState: node.PowerOn, TargetPowerState: node.PowerOff}},
		"outcome unknown":  {parent: node.Node{Overdue: lateOff}},
		"after its outage": {parent: node.Node{PowerState: node.PowerOff, WantedPower: node.PowerOn}, listed: true},
	} {
		r := installed(t, node.Active)
		c.parent.UUID = "parent"
		r.n.PowerState, r.n.ParentNode = node.PowerOn, "parent"
		r.env.Facts.Kin = onlyParent{&c.parent}

		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
		require.Equal(t, c.started, r.n.TargetPowerState == node.PowerOn, name)
		require.Equal(t, c.started, r.n.PowerState == node.PowerOn, name)
		require.Equal(t, c.listed, r.n.StayedOff(), name)
	}
}
