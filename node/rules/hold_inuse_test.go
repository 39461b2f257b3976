// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAMachineEnrolledInUseIsNotBootedIntoTheRamdisk(t *testing.T) {
	r := installed(t, node.Manageable)
	r.env.Facts.Drivers = node.Drivers{"agent": {Kinds: []string{"inspect"}, Agent: true}}
	r.n.Retired, r.n.RetiredReason = true, node.InUsePrefix+"database"
	for _, verb := range []string{"inspect", "clean"} {
		_, err := Step(r.env, r.n, node.SetProvision{Verb: verb, FailFlow: true})
		require.ErrorContains(t, err, "was in use", verb)
	}
	r.n.RetiredReason = "old"
	_, err := Step(r.env, r.n, node.SetProvision{Verb: "inspect"})
	require.NoError(t, err)
}

// markedByPrefix returns a story about a node as 0.3.0 has marked it.
func markedByPrefix(t *testing.T) *replay {
	r := installed(t, node.Manageable)
	r.n.Retired, r.n.RetiredReason = true, node.InUsePrefix+"database"
	return r
}

func retirement(n *node.Node, retired bool, reason string, changed ...string) node.UpdateNode {
	want := n.Clone()
	want.Retired, want.RetiredReason = retired, reason
	return node.UpdateNode{Base: n.Outer, Want: want, Changed: changed}
}

func TestOnlyUnsettingRetiredLiftsTheMark(t *testing.T) {
	r := markedByPrefix(t)
	for _, reason := range []string{"ticket 4711", ""} {
		r.send(retirement(r.n, true, reason, "retired_reason"))
		require.Equal(t, node.InUsePrefix+reason, r.n.RetiredReason, "clients read the prefix")
	}
	r.n.RetiredReason = "reworded by 0.3.0"
	_, err := Step(r.env, r.n, node.SetProvision{Verb: "clean"})
	require.ErrorContains(t, err, "was in use")

	released := r.n.Clone()
	r.send(retirement(r.n, false, "", "retired"))
	require.False(t, r.n.EnrolledInUse())
	require.NotContains(t, r.n.DriverInternalInfo, node.InUseKey)

	r.n, released.Retired, released.RetiredReason = released, false, "" // as 0.3.0 has left it
	require.False(t, r.n.EnrolledInUse())
	r.send(retirement(r.n, true, "too old", "retired", "retired_reason"))
	require.False(t, r.n.EnrolledInUse())
}

func TestAnInspectionRuleDoesNotLiftTheMark(t *testing.T) {
	for _, field := range []string{"retired", "retired_reason"} {
		r := markedByPrefix(t)
		r.n.ProvisionState, r.n.DriverInternalInfo = node.Enroll, map[string]any{node.AutoDiscovered: true}
		m := retirement(r.n, field != "retired", "", field)
		r.env.Facts.Findings = &node.Findings{Want: m.Want, Changed: m.Changed}
		r.send(node.ContinueInspection{})
		require.Empty(t, r.n.LastError)
		require.True(t, r.n.Retired && r.n.EnrolledInUse(), field)
	}
}

func TestThePowerSyncFollowsAMachineInUse(t *testing.T) {
	for state, forced := range map[node.State]bool{node.Manageable: false, node.Active: true} {
		r := markedByPrefix(t)
		r.env.Policy.ForcePower, r.env.Facts.PowerSync = true, true
		r.n.ProvisionState, r.n.PowerState = state, node.PowerOff
		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})
		require.Equal(t, forced, len(r.effects) > 0, state)
	}
}

func TestAParentsStepDoesNotRebootAMachineInUse(t *testing.T) {
	r := markedByPrefix(t)
	r.n.ParentNode = "parent"
	_, err := Step(r.env, r.n, node.RunChildStep{Parent: "parent", Step: node.StepSpec{Interface: "power", Step: "reboot"}})
	require.ErrorContains(t, err, "was in use")
}
