// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// volumeReplay has a node whose storage driver has a part before power on, beside the network driver of hookedReplay.
func volumeReplay(t *testing.T, from node.State, deploy, fails string, v node.Volumes) *replay {
	r := hookedReplay(t, from, deploy, "ipxe", fails, node.SetProvision{})
	r.env.Facts.Drivers["volumes"] = &node.Skills{Kinds: []string{"storage"}, Parts: []node.HookPart{{At: node.BeforePowerOn, Interface: "storage", Step: "attach"}}}
	r.n.Interfaces["storage"], r.env.Facts.Volumes = "volumes", v
	return r
}

func TestADeploymentFromAVolumeBootsNoAgent(t *testing.T) {
	for root, want := range map[string]string{
		node.VolumeISCSI:        "@prepare boot; power off; @before instance; @load ramdisk; boot from the network; power on; ends active, power on",
		node.VolumeFibreChannel: ontoDisk + "ends active, power on",
	} {
		r := volumeReplay(t, node.Available, "direct", "", node.Volumes{Root: root, Used: true})
		r.env.Facts.RamdiskInvalid = "there is none"
		r.send(node.SetProvision{Verb: "active"})
		require.Equal(t, want, outline(r.finish(func() { require.False(t, r.n.BootsAgent()) })))
		require.Equal(t, root == node.VolumeISCSI, r.n.BootsVolume())
		require.False(t, r.n.RunsFromRamdisk())
	}
}

func TestAMachineDoesNotBootFromAVolumeThatMayBeDetached(t *testing.T) {
	r := volumeReplay(t, node.Available, "direct", node.LoadRamdisk, node.Volumes{Root: node.VolumeISCSI, Used: true})
	r.send(node.SetProvision{Verb: "active"})
	r.finish(func() {})
	require.Equal(t, node.DeployFailed, r.n.ProvisionState)
	require.False(t, r.n.BootsInstance())
}

func TestAnAdoptedNodeBootsFromItsVolume(t *testing.T) {
	r := volumeReplay(t, node.Manageable, "direct", "", node.Volumes{Root: node.VolumeISCSI, Used: true})
	r.send(node.SetProvision{Verb: "adopt"})
	r.finish(func() {})
	require.True(t, r.n.BootsVolume())
}

func TestTearDownSwitchesAMachineWithVolumesOff(t *testing.T) {
	r := volumeReplay(t, node.Active, "fake", node.TearDown, node.Volumes{Used: true})
	r.n.InstanceUUID = "instance"
	r.send(node.SetProvision{Verb: "deleted"})
	require.Equal(t, "power off; tear_down; @tear down; ends error, power off", outline(r.finish(func() {})))
	require.Equal(t, "instance", r.n.DriverInternalInfo[node.VolumesInstance])
}

func TestVolumesAreAttachedBeforePowerOn(t *testing.T) {
	for _, c := range []struct {
		state        node.State
		power, asked node.PowerState
		volumes      node.Volumes
		attaches     bool
	}{
		{node.Active, node.PowerOff, node.PowerOn, node.Volumes{Used: true, Settled: true}, true},
		{node.Active, node.PowerOn, node.Rebooting, node.Volumes{Used: true}, true},
		{node.Active, node.PowerOn, node.Rebooting, node.Volumes{Used: true, Settled: true}, false},
		{node.Active, node.PowerOn, node.PowerOff, node.Volumes{Used: true}, false},
		{node.Active, node.PowerOff, node.PowerOn, node.Volumes{}, false},
		{node.Available, node.PowerOff, node.PowerOn, node.Volumes{Used: true}, false},
	} {
		r := volumeReplay(t, c.state, "direct", "", c.volumes)
		r.n.PowerState = c.power
		r.send(node.SetPower{Target: c.asked})
		text, err := json.Marshal(r.n)
		require.NoError(t, err)
		actions := r.finish(func() {})
		require.Equal(t, c.attaches, strings.Contains(actions[0], "storage.attach"), "%+v: %q", c, actions)
		require.Equal(t, c.asked.Final(), r.n.PowerState)

		var stored node.Node
		require.NoError(t, json.Unmarshal(text, &stored))
		next := newReplay(t, &stored, "")
		resumed := next.resume()
		require.Equal(t, c.attaches, strings.Contains(resumed[0], "storage.attach"), "after a takeover: %q", resumed)
		require.Equal(t, c.asked.Final(), next.n.PowerState)
	}
}

func TestAFailedAttachFailsThePowerActionAndSaysNothingAboutTheBMC(t *testing.T) {
	r := volumeReplay(t, node.Active, "direct", "attach", node.Volumes{Used: true})
	r.n.PowerState, r.n.Unproven = node.PowerOff, true
	r.send(node.SetPower{Target: node.PowerOn})
	require.NotContains(t, strings.Join(r.finish(func() {}), "; "), string(node.DrivePower))
	require.Contains(t, r.n.LastError, "Failed to change power state to 'power on'")
	require.Equal(t, []any{node.Active, node.PowerOff, node.PowerState(""), true}, []any{r.n.ProvisionState, r.n.PowerState, r.n.TargetPowerState, r.n.Unproven})
}
