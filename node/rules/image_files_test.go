// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// slowISO returns a node with a ramdisk instance on a virtual CD. The request has just asked for the instance's ISO image.
func slowISO(t *testing.T, from node.State, verb string) *replay {
	r := newReplay(t, nil, "")
	r.n = r.fresh("ipmi")
	maps.Copy(r.n.Interfaces, map[string]string{"deploy": "ramdisk", "boot": "redfish-virtual-media", "rescue": "agent"})
	r.n.ProvisionState, r.n.PowerState = from, node.PowerOn
	r.n.DriverInternalInfo = map[string]any{node.RamdiskInstanceKey: true, node.LeftInRamdiskKey: true}
	r.send(node.SetProvision{Verb: verb})
	return r
}

// aboutISO answers the only effect under way, which must ask for the ISO image.
func (r *replay) aboutISO(kind node.EffectKind, task, failure string) {
	r.t.Helper()
	require.Len(r.t, r.effects, 1, r.n.LastError)
	e := r.effects[0]
	require.Equal(r.t, []any{kind, node.StepMakeISO}, []any{e.Kind, e.Step.Step})
	m := e.Done()
	r.effects, m.Task, m.Err = nil, task, failure
	r.send(m)
}

func TestARamdiskInstanceReturnsWhenItsISOImageIsReady(t *testing.T) {
	for from, verb := range map[node.State]string{node.Rescue: "unrescue", node.ServiceFailed: "abort"} {
		r := slowISO(t, from, verb)
		r.aboutISO(node.RunStep, "download", "")
		r.aboutISO(node.FollowStep, "download", "")
		r.takeOver()
		r.aboutISO(node.RunStep, "download", "")
		r.aboutISO(node.FollowStep, "", "")
		require.Equal(t, "power off; make the agent's token; insert the CD; boot from the CD; power on; ends active, power on", outline(r.finish(func() {})))
		require.Empty(t, r.n.LastError)
	}
}

func TestAnUnrescueDoesNotWaitForEverForItsISOImage(t *testing.T) {
	r := slowISO(t, node.Rescue, "unrescue")
	r.aboutISO(node.RunStep, "download", "")
	r.env.Now = r.env.Now.Add(longestLockedWait)
	r.aboutISO(node.FollowStep, "download", "")
	require.Equal(t, node.UnrescueFailed, r.n.ProvisionState)
	require.Contains(t, r.n.LastError, "the file is not ready after 30m")

	r = slowISO(t, node.Rescue, "unrescue")
	r.aboutISO(node.RunStep, "download", "")
	r.aboutISO(node.FollowStep, "", "404 Not Found")
	require.Equal(t, node.UnrescueFailed, r.n.ProvisionState)
	require.Contains(t, r.n.LastError, "404 Not Found")
}
