// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

func TestFastTrackBootsOnceAcrossARestart(t *testing.T) {
	slow.Test(t, "it waits for a real conductor")
	t.Parallel()
	b, farm, folder := newMediaSite(t, "--deploy-fast-track")
	hold := func() {
		b.move("clean", "clean hold", map[string]any{"clean_steps": manualSteps("hold")})
	}
	hold()
	cd := b.cd()
	b.request(200, "HEAD", cd, nil)
	b.move("unhold", "manageable", nil)
	require.Empty(t, b.cd())
	b.request(403, "HEAD", cd, nil)
	hold()
	b.request(403, "HEAD", cd, nil) // it has the token, which is in use again
	b.move("unhold", "manageable", nil)
	require.Equal(t, 1, farm.Look(0).Boots)

	b.move("inspect", "manageable", nil) // an agent inspects only when it starts
	require.Equal(t, 2, farm.Look(0).Boots)
	b.request(404, "GET", "/v1/lookup?addresses="+b.fleet.MAC(0), nil)
	require.NoError(t, b.p.cmd.Process.Signal(syscall.SIGKILL))
	<-b.p.done
	b.start()
	b.move("provide", "available", nil)
	require.NotEmpty(t, farm.Look(0).Disk.Erased)
	b.set("/instance_info/image_source", "file://"+folder+"/disk")
	b.move("active", "active", nil)
	testwait.Until(t, "the instance", func() bool { return farm.Look(0).State == agents.System })
	require.True(t, farm.Look(0).Disk.Checked)
	require.Equal(t, 3, farm.Look(0).Boots, "only the instance has booted since the inspection")
}

func TestFastTrackBootsUnlessTheSameAgentAnswers(t *testing.T) {
	slow.Test(t, "it waits for a real conductor")
	t.Parallel()
	b, farm, folder := newMediaSite(t)
	b.set("/driver_info/fast_track", "maybe")
	require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": "inspect"}), "wanted true or false")
	b.set("/driver_info/fast_track", true)
	b.move("inspect", "manageable", nil)
	cleanBoots := func(want int, why string) {
		t.Helper()
		before := farm.Look(0).Boots
		b.move("clean", "manageable", map[string]any{"clean_steps": manualSteps("erase_devices_metadata")})
		require.Equal(t, want, farm.Look(0).Boots-before, why)
	}
	cleanBoots(0, "nothing has changed")
	b.set("/driver_info/kernel_append_params", "quiet")
	cleanBoots(1, "other parameters")
	require.NoError(t, os.WriteFile(folder+"/second", []byte("bytes of another ramdisk"), 0o600))
	b.set("/driver_info/deploy_ramdisk", "file://"+folder+"/second")
	cleanBoots(1, "another ramdisk")
	farm.Boot(0, "disk")
	cleanBoots(1, "the machine was restarted at its console")
	require.Contains(t, b.request(200, "GET", "/v1/nodes/m/history", nil), "the waiting agent cannot be used")
	cleanBoots(0, "the new agent waits")
}

// The simulated agent reports sooner after its boot script than a delayed report of that script would arrive.
func TestFastTrackBootsANodesOwnRamdiskOnce(t *testing.T) {
	slow.Test(t, "it waits for a real conductor")
	t.Parallel()
	b, farm, folder := newAgentSite(t, "ipxe", "", "--deploy-fast-track")
	require.NoError(t, os.WriteFile(folder+"/own", []byte("bytes of the node's own ramdisk"), 0o600))
	b.set("/driver_info/deploy_kernel", "file://"+folder+"/kernel")
	b.set("/driver_info/deploy_ramdisk", "file://"+folder+"/own")
	b.move("inspect", "manageable", nil)
	b.move("provide", "available", nil)
	b.set("/instance_info/image_source", "file://"+folder+"/disk")
	b.move("active", "active", nil)
	testwait.Until(t, "the instance", func() bool { return farm.Look(0).State == agents.System })
	require.Equal(t, 2, farm.Look(0).Boots, "one boot of the agent, one of the instance: %s", b.request(200, "GET", "/v1/nodes/m/history", nil))
}
