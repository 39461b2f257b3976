// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestManageDoesNotSkipTheFirstReadingAfterARestore(t *testing.T) { // L6
	for _, power := range []node.PowerState{node.PowerOff, node.PowerOn} {
		r := installed(t, node.Available)
		r.env.Policy.AutomatedClean = true
		r.n.Unread = true
		r.send(node.SetProvision{Verb: "manage"})

		_, err := Step(r.env, r.n, node.SetProvision{Verb: "provide"})
		require.ErrorContains(t, err, "has not been read")
		_, err = Step(r.env, r.n, node.SetProvision{Verb: "adopt"})
		require.NoError(t, err)

		r.send(node.SyncSample{Rev: r.n.Rev, State: power})
		_, err = Step(r.env, r.n, node.SetProvision{Verb: "provide"})
		require.Equal(t, power == node.PowerOn, err != nil, "%s: %v", power, err)
	}
}
