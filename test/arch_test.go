// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/cpuarch/archtest"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/testwait"
)

func TestAnARM64NodeIsToldWhatToSet(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	for name, content := range map[string]string{"kernel": archtest.X86Kernel, "ramdisk": "ramdisk", "arm": archtest.ARM64Kernel, "gcdaa64.efi": archtest.ARM64Loader} {
		require.NoError(t, os.WriteFile(folder+"/"+name, []byte(content), 0o600))
	}
	b := newBootSite(t, folder, "ipxe", "--deploy-kernel=", "--deploy-ramdisk=",
		"--deploy-kernel-by-arch", "amd64:file://"+folder+"/kernel,arm64:file://"+folder+"/kernel",
		"--deploy-ramdisk-by-arch", "amd64:file://"+folder+"/ramdisk,arm64:file://"+folder+"/ramdisk")
	refused := func(why string) {
		t.Helper()
		for _, verb := range []string{"inspect", "provide"} {
			require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": verb}), why)
		}
		b.set("/instance_info", map[string]any{"image_source": "file://" + folder + "/ramdisk"})
		require.Contains(t, b.request(200, "GET", "/v1/nodes/m/validate", nil), why)
	}
	b.set("/boot_interface", "redfish-virtual-media")
	refused("set properties.cpu_arch")
	b.set("/properties/cpu_arch", "ppc64le")
	refused("add ppc64le:URL to the settings deploy_kernel_by_arch")
	b.set("/properties/cpu_arch", "aarch64")
	refused("is for x86_64, and the node's cpu_arch is aarch64")
	b.set("/driver_info/deploy_kernel", "file://"+folder+"/arm")
	b.move("provide", "clean wait", nil)
}

func TestALiveISODeploysByNetwork(t *testing.T) {
	t.Parallel()
	maker, _, folder := newMediaSite(t)
	maker.set("/deploy_interface", "ramdisk")
	maker.set("/automated_clean", false)
	maker.set("/instance_info", map[string]any{"kernel": "file://" + folder + "/kernel", "ramdisk": "file://" + folder + "/instance"})
	maker.move("provide", "available", nil)
	maker.move("active", "active", nil)
	require.NoError(t, os.WriteFile(folder+"/live.iso", []byte(maker.request(200, "GET", maker.cd(), nil)), 0o600))

	b := newBootSite(t, folder, "ipxe")
	cfg := agents.Defaults()
	cfg.BootURL, cfg.Speed = "http://"+b.boot, 50
	farm, err := agents.New(cfg, b.fleet)
	require.NoError(t, err)
	go farm.Run(t.Context())
	t.Cleanup(func() { farm.Close() })
	b.set("/deploy_interface", "ramdisk")
	b.set("/automated_clean", false)
	b.move("provide", "available", nil)
	for iso, why := range map[string]string{"nfs://files/live.iso": "boot_iso", "file://" + folder + "/typo.iso": "typo.iso"} {
		b.set("/instance_info", map[string]any{"boot_iso": iso})
		require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": "active"}), why)
	}
	b.set("/instance_info", map[string]any{"boot_iso": "file://" + folder + "/live.iso"})
	b.move("active", "active", nil)
	testwait.Until(t, "the instance", func() bool { return farm.Look(0).State == agents.System })
}
