// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// volumeReplay has a node whose storage driver has a part before power on, beside the network driver of hookedReplay.
func volumeReplay(t *testing.T, from State, deploy, fails string, v Volumes) *replay {
	r := hookedReplay(t, from, deploy, "ipxe", fails, SetProvision{})
	r.env.Facts.Drivers["volumes"] = &Skills{Kinds: []string{"storage"}, Parts: []HookPart{{BeforePowerOn, "storage", "attach"}}}
	r.n.Interfaces["storage"], r.env.Facts.Volumes = "volumes", v
	return r
}

func TestADeploymentFromAVolumeBootsNoAgent(t *testing.T) {
	for root, want := range map[string]string{
		VolumeISCSI:        "@prepare boot; power off; @before instance; @load ramdisk; boot from the network; power on; ends active, power on",
		VolumeFibreChannel: ontoDisk + "ends active, power on",
	} {
		r := volumeReplay(t, Available, "direct", "", Volumes{Root: root, Used: true})
		r.env.Facts.RamdiskInvalid = "there is none"
		r.send(SetProvision{Verb: "active"})
		require.Equal(t, want, outline(r.finish(func() { require.False(t, r.n.BootsAgent()) })))
		require.Equal(t, root == VolumeISCSI, r.n.BootsVolume())
		require.False(t, r.n.RunsFromRamdisk())
	}
}

func TestAMachineDoesNotBootFromAVolumeThatMayBeDetached(t *testing.T) {
	r := volumeReplay(t, Available, "direct", LoadRamdisk, Volumes{Root: VolumeISCSI, Used: true})
	r.send(SetProvision{Verb: "active"})
	r.finish(func() {})
	require.Equal(t, DeployFailed, r.n.ProvisionState)
	require.False(t, r.n.BootsInstance())
}

func TestAnAdoptedNodeBootsFromItsVolume(t *testing.T) {
	r := volumeReplay(t, Manageable, "direct", "", Volumes{Root: VolumeISCSI, Used: true})
	r.send(SetProvision{Verb: "adopt"})
	r.finish(func() {})
	require.True(t, r.n.BootsVolume())
}

func TestTearDownSwitchesAMachineWithVolumesOff(t *testing.T) {
	r := volumeReplay(t, Active, "fake", TearDown, Volumes{Used: true})
	r.n.InstanceUUID = "instance"
	r.send(SetProvision{Verb: "deleted"})
	require.Equal(t, "power off; tear_down; @tear down; ends error, power off", outline(r.finish(func() {})))
	require.Equal(t, "instance", r.n.DriverInternalInfo[VolumesInstance])
}

func TestVolumesAreAttachedBeforePowerOn(t *testing.T) {
	for _, c := range []struct {
		state        State
		power, asked PowerState
		volumes      Volumes
		attaches     bool
	}{
		{Active, PowerOff, PowerOn, Volumes{Used: true, Settled: true}, true},
		{Active, PowerOn, Rebooting, Volumes{Used: true}, true},
		{Active, PowerOn, Rebooting, Volumes{Used: true, Settled: true}, false},
		{Active, PowerOn, PowerOff, Volumes{Used: true}, false},
		{Active, PowerOff, PowerOn, Volumes{}, false},
		{Available, PowerOff, PowerOn, Volumes{Used: true}, false},
	} {
		r := volumeReplay(t, c.state, "direct", "", c.volumes)
		r.n.PowerState = c.power
		r.send(SetPower{Target: c.asked})
		text, err := json.Marshal(r.n)
		require.NoError(t, err)
		actions := r.finish(func() {})
		require.Equal(t, c.attaches, strings.Contains(actions[0], "storage.attach"), "%+v: %q", c, actions)
		require.Equal(t, c.asked.Final(), r.n.PowerState)

		var stored Node
		require.NoError(t, json.Unmarshal(text, &stored))
		next := newReplay(t, &stored, "")
		resumed := next.resume()
		require.Equal(t, c.attaches, strings.Contains(resumed[0], "storage.attach"), "after a takeover: %q", resumed)
		require.Equal(t, c.asked.Final(), next.n.PowerState)
	}
}

func TestAFailedAttachFailsThePowerActionAndSaysNothingAboutTheBMC(t *testing.T) {
	r := volumeReplay(t, Active, "direct", "attach", Volumes{Used: true})
	r.n.PowerState, r.n.Unproven = PowerOff, true
	r.send(SetPower{Target: PowerOn})
	require.NotContains(t, strings.Join(r.finish(func() {}), "; "), string(DrivePower))
	require.Contains(t, r.n.LastError, "Failed to change power state to 'power on'")
	require.Equal(t, []any{Active, PowerOff, PowerState(""), true}, []any{r.n.ProvisionState, r.n.PowerState, r.n.TargetPowerState, r.n.Unproven})
}
