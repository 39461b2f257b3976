// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

func TestAnAddressOutlastsAFailedTeardown(t *testing.T) {
	network := map[string]any{"networks": []any{}}
	r := installed(t, node.Active)
	end := func(done node.Done) {
		done.Op, done.Count = r.n.Intent.ID, r.n.Intent.Count
		r.send(done)
	}
	failTeardown := func() {
		r.send(node.SetProvision{Verb: "deleted"})
		end(node.Done{Err: "no answer"})
		require.Equal(t, node.ErrorState, r.n.ProvisionState)
		require.Empty(t, r.n.InstanceInfo)
	}

	r.n.InstanceInfo = map[string]any{hostaddr.InstanceKey: network}
	failTeardown()
	failTeardown()
	require.Equal(t, network, r.n.FormerNetwork())

	off := *r.n
	off.PowerState = node.PowerOff
	require.Nil(t, off.FormerNetwork())

	r.send(node.SetProvision{Verb: "deleted"})
	for r.n.ProvisionState == node.Deleting {
		end(node.Done{State: node.PowerOff})
	}
	require.NotContains(t, r.n.DriverInternalInfo, node.FormerNetworkKey)
}

func TestAnAddressOutlastsATeardownThatARestoreEnds(t *testing.T) {
	network := map[string]any{"networks": []any{}}
	r := installed(t, node.Active)
	r.n.InstanceInfo = map[string]any{hostaddr.InstanceKey: network}
	r.send(node.SetProvision{Verb: "deleted"})

	d, err := FromBackup(node.Env{Now: r.env.Now}, r.n)
	require.NoError(t, err)
	require.Equal(t, network, d.Node.FormerNetwork())
}
