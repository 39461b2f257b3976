// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAStoppedNodeCanBeCorrectedWhileItsFlowWaits(t *testing.T) { // I3
	for _, state := range []node.State{node.WaitCallBack, node.DeployHold, node.CleanHold} {
		s := newStory()
		s.n = s.fresh("ipmi")
		s.n.ProvisionState, s.n.TargetProvisionState = state, node.Active
		patch := func(key, value string) error {
			want := s.n.Clone()
			want.DriverInfo = node.With(want.DriverInfo, key, value)
			_, err := Step(s.tick(), s.n, node.UpdateNode{Base: s.n.Outer, Want: want, Changed: []string{"driver_info"}})
			return err
		}
		require.ErrorContains(t, patch("ipmi_address", "192.0.2.77"), "transition", state)

		s.n.Machine = &node.KnownMachine{Identity: node.Identity{Serial: "A"}, Other: &node.OtherMachine{Identity: node.Identity{Serial: "B"}}}
		require.NoError(t, patch("ipmi_address", "192.0.2.77"), state)
		require.ErrorContains(t, patch(node.AcceptKey, "true"), "transition", state)
		require.ErrorContains(t, patch(node.AcceptKey, "true"), "ferrite node provision abort", state)
	}
}

func TestAGuardedNodeWatchesItsTaskDuringACleanUp(t *testing.T) { // S17
	n := &node.Node{ProvisionState: node.CleanFailed, Intent: &node.Intent{Cleanup: true}}
	require.False(t, watchesTask(n))

	n.Guard.Record(node.BMCTask{Step: "firmware.flash_image", Seen: true})
	n.Guard.Raise()
	require.True(t, watchesTask(n), "another BMC would be tolerated, and show that nothing is written")
}
