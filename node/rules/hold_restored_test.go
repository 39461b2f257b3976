// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

var freeRestored = node.SetMaintenance{Only: &node.Reasons{Restore: true}}

func heldByRestore(t *testing.T) *replay {
	r := installed(t, node.Available)
	r.n.InstanceUUID, r.n.Unread = "", true
	r.n = HoldAvailable(r.n)
	return r
}

func TestIronicsRoutesDoNotEndTheHoldOfARestore(t *testing.T) { // L6, G3
	r := heldByRestore(t)
	stays := func() {
		t.Helper()
		want := r.n.Clone()
		want.Maintenance = false
		patch := node.UpdateNode{Base: r.n.Outer, Want: want, Changed: []string{"maintenance"}}
		for _, m := range []node.Msg{node.SetMaintenance{}, node.SetMaintenance{Only: r.n.ReasonNamed(r.n.MaintenanceReason)}, patch} {
			_, err := Step(r.env, r.n, m)
			require.ErrorContains(t, err, "ferrite node free")
		}
	}

	stays()
	_, err := Step(r.env, r.n, freeRestored)
	require.ErrorContains(t, err, "has not been read")
	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	stays()
	r.send(node.SetProvision{Verb: "manage"})
	stays()

	r.send(node.SetMaintenance{On: true, Reason: "fan"})
	_, err = Step(r.env, r.n, freeRestored)
	require.ErrorContains(t, err, "another obstacle")
	r.send(node.SetMaintenance{Only: r.n.ReasonNamed("fan")})
	stays()

	r.send(freeRestored)
	assert.False(t, r.n.Maintenance)
	r.send(node.SetMaintenance{On: true, Reason: "fan"})
	r.send(freeRestored)
	assert.Equal(t, "fan", r.n.MaintenanceReason)
}

func TestAHeldMachineThatHasRunIsNotFreed(t *testing.T) { // L6
	r := heldByRestore(t)
	r.env.Policy.ForcePower, r.env.Facts.PowerSync = true, true
	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	require.Equal(t, node.RestoreOff, r.n.RestoreHold())
	_, needed := NeedsMatch(&r.env.Policy, r.n, "")
	assert.False(t, needed, "each reading would be committed")

	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})
	require.Nil(t, r.n.Intent, "the power sync switches the machine")
	assert.Equal(t, node.RestoreRunning, r.n.RestoreHold())
	assert.Contains(t, r.n.MaintenanceReason, "found running")

	r.n.PowerState = node.PowerOff // as Metal3 does with a host that it takes for free
	for _, m := range []node.Msg{freeRestored, node.SetMaintenance{}} {
		_, err := Step(r.env, r.n, m)
		require.Error(t, err)
	}
	r.send(node.SetMaintenance{EvenIfInUse: true})
	assert.False(t, r.n.Maintenance)
}

func TestTheHoldOfARestoreOutlastsAPowerFailure(t *testing.T) { // L6
	r := heldByRestore(t)
	for range r.env.Policy.MaxRetries + 1 {
		r.send(node.SyncSample{Rev: r.n.Rev, Failed: true})
	}
	require.True(t, node.Recovering(r.n))
	assert.Equal(t, node.RestoreOther, r.n.RestoreHold())

	r.send(node.RecoverySample{Rev: r.n.Rev, State: node.PowerOff})
	assert.Equal(t, node.RestoreOff, r.n.RestoreHold())
}
