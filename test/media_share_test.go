// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestVirtualMediaOnAShare(t *testing.T) {
	t.Parallel()
	const base = "nfs://h/export"
	folder, share := t.TempDir(), t.TempDir()+"/mount"
	for _, name := range []string{"kernel", "ramdisk"} {
		require.NoError(t, os.WriteFile(folder+"/"+name, []byte("bytes of the "+name), 0o600))
	}
	b := newBootSite(t, folder, "redfish-virtual-media", "--nfs-base-url", base+"/", "--nfs-share-path", share)
	files := func() []string { all, _ := filepath.Glob(share + "/*"); return all }
	reset := func() {
		b.move("manage", "manageable", nil)
		b.request(202, "DELETE", "/v1/nodes/m/maintenance", nil)
	}
	// boot returns the CD as the BMC would read it.
	boot := func(images int) string {
		b.move("provide", "clean wait", nil)
		testwait.Until(t, "the CD", func() bool { return b.cd() != "" })
		b.await("m", map[string]any{"provision_state": "clean wait", "power_state": "power on", "reservation": nil})
		cd, err := os.ReadFile(share + strings.TrimPrefix(b.cd(), base))
		require.NoError(t, err)
		require.Len(t, files(), 1+images)
		b.move("abort", "clean failed", nil)
		testwait.Until(t, "the removal of the images", func() bool { return len(files()) == 1 })
		b.await("m", map[string]any{"reservation": nil})
		reset()
		return string(cd)
	}

	b.set("/driver_info/vmedia_transport_protocol", "CIFS")
	require.Contains(t, b.request(200, "GET", "/v1/nodes/m/validate", nil), "cifs.share_path")
	b.set("/driver_info/vmedia_transport_protocol", "NFS")
	b.move("provide", "clean failed", nil)
	require.Contains(t, b.node("m")["last_error"], "mount it at share_path")
	reset()

	require.NoError(t, os.Mkdir(share, 0o700))
	for _, name := range []string{"other.iso", "ferrite-" + b.node("m")["uuid"].(string) + "-partial1"} {
		require.NoError(t, os.WriteFile(share+"/"+name, nil, 0o600))
	}
	cd := boot(1)
	for _, part := range []string{"bytes of the ramdisk", "ipa-agent-token="} {
		require.Positive(t, strings.Count(cd, part), part)
	}

	b.set("/driver_info/deploy_iso", firmwareOrigin(t)+"/agent.iso")
	b.set("/driver_info/config_via_removable", true)
	require.Equal(t, firmwareBytes, boot(2))
	require.Equal(t, []string{share + "/other.iso"}, files())

	b.set("/driver_info/deploy_iso", "glance://agent")
	require.Contains(t, b.request(400, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": "provide"}), "Glance or Swift")
}
