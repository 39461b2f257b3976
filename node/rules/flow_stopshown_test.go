// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

const stopNote = "Another machine answers."

func stoppedIn(t *testing.T, state node.State, tolerated bool) *replay {
	r := installed(t, state)
	r.env.Policy.History = true
	r.n.Machine = &node.KnownMachine{
		Identity: node.Identity{Serial: "A"}, Source: "ipmi_address",
		Other: &node.OtherMachine{Identity: node.Identity{Serial: "B"}, Tolerated: tolerated, Note: stopNote},
	}
	return r
}

func TestAStoppedNodeFailsOnlyOnce(t *testing.T) { // I7
	for _, c := range []struct {
		verb, retry string
		from, to    node.State
	}{
		{"active", "deleted", node.Available, node.DeployFailed},
		{"deleted", "deleted", node.Active, node.ErrorState},
		{"provide", "manage", node.Manageable, node.CleanFailed},
		{"inspect", "inspect", node.Manageable, node.InspectFailed},
		{"adopt", "adopt", node.Manageable, node.AdoptFailed},
	} {
		r := stoppedIn(t, c.from, false)
		_, err := Step(r.env, r.n, node.SetProvision{Verb: c.verb})
		require.Equal(t, node.Conflict, kindOf(err), "by default: %v", c)

		d, err := Step(r.env, r.n, node.SetProvision{Verb: c.verb, FailFlow: true})
		require.NoError(t, err, c)
		require.Equal(t, c.to, d.Node.ProvisionState)
		require.Contains(t, d.Node.LastError, stopNote)
		require.Equal(t, r.n.InUse(), d.Node.InUse(), c)
		require.Empty(t, d.Effects, c)

		_, err = Step(r.env, d.Node, node.SetProvision{Verb: c.retry, FailFlow: true})
		require.ErrorContains(t, err, stopNote, c)
		require.Equal(t, node.Invalid, kindOf(err), c)
	}
}

func TestAStopDoesNotFailAProtectedNode(t *testing.T) {
	r := stoppedIn(t, node.Active, false)
	r.n.Protected = true
	_, err := Step(r.env, r.n, node.SetProvision{Verb: "deleted", FailFlow: true})
	require.Equal(t, node.Forbidden, kindOf(err))
}

func TestAnInstanceDoesNotShowTheReadingsOfAnotherMachine(t *testing.T) { // I7
	r := stoppedIn(t, node.Active, true)
	r.send(node.SetMaintenance{})
	require.Equal(t, stopNote, r.n.LastError)
	require.Equal(t, node.PowerUnknown, r.n.ShownPower())

	d, err := Step(r.env, r.n, node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})
	require.NoError(t, err)
	require.Nil(t, d.Node, "a reading neither clears the error nor costs a commit")

	accepted := r.n.Clone()
	accepted.Machine = nil
	require.True(t, outerChanged(r.n, accepted), "the ETag follows what is shown")
}
