// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/testwait"
)

// bootSector copies the first 16 bytes of the second disk to the serial port, and halts.
const bootSector = "\x31\xc0\x8e\xd8\x8e\xc0" + // ds = es = 0
	"\xb8\x01\x02\xbb\x00\x80\xb9\x01\x00\xba\x81\x00\xcd\x13" + // the BIOS reads sector 1 of drive 0x81 to 0x8000
	"\xbe\x00\x80\xba\xf8\x03\xb9\x10\x00\xfc\xf3\x6e" + // rep outsb
	"\xf4\xeb\xfd"

// The root volume has a path that is down, a LUN that reads differently in hexadecimal, and a secret that looks like iPXE's syntax.
func TestQemuBootsFromISCSIVolumes(t *testing.T) {
	const initiator, text = "iqn.2026-01.test:guest", "the second disk!"
	guestFolder(t)
	dir, portal, cloud := t.TempDir(), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp")), simcloud.Start(t)
	t.Setenv("TGT_IPC_SOCKET", dir+"/tgt")
	daemon := exec.CommandContext(t.Context(), "../bin/tgtd", "--foreground", "--iscsi", "portal="+portal)
	require.NoError(t, daemon.Start())
	t.Cleanup(func() { _ = daemon.Wait() })
	tgtadm := func(format string, args ...any) error {
		return exec.CommandContext(t.Context(), "../bin/tgtadm", strings.Fields("--lld iscsi "+fmt.Sprintf(format, args...))...).Run()
	}
	testwait.Until(t, "tgtd to answer", func() bool { return tgtadm("--mode target --op show") == nil })

	b := newBootSite(t, dir, "ipxe", "--cinder-auth-type", "password", "--cinder-auth-url", cloud.AuthURL(), "--automated-clean=false",
		"--cinder-username", simcloud.ServiceUser, "--cinder-password", simcloud.Password, "--cinder-project-name", simcloud.ServiceProject)
	id := b.node("m")["uuid"]
	b.set("/storage_interface", "cinder")
	b.set("/properties/capabilities", "iscsi_boot:true,boot_mode:bios")
	b.request(201, "POST", "/v1/volume/connectors", map[string]any{"node_uuid": id, "type": "iqn", "connector_id": initiator})
	for i, content := range []string{fmt.Sprintf("%s%s\x55\xaa", bootSector, make([]byte, 510-len(bootSector))), text} {
		data := map[string]any{"target_portal": guestHost + ":3260", "target_lun": 10 + i}
		if i == 0 {
			data["auth_password"], data["target_portals"] = "||${secret}#\"\\x", []any{guestHost + ":3261", data["target_portal"]}
		}
		v, disk := cloud.AddVolume(simcloud.Volume{Data: data}), fmt.Sprintf("%s/disk%d", dir, i)
		require.NoError(t, os.WriteFile(disk, []byte(content), 0o600))
		require.NoError(t, os.Truncate(disk, 32<<20)) // the BIOS cannot read a disk of less than one cylinder
		require.NoError(t, tgtadm("--mode target --op new --tid %d --targetname %s", i+1, v.Data["target_iqn"]))
		require.NoError(t, tgtadm("--mode logicalunit --op new --tid %d --lun %d --backing-store %s", i+1, 10+i, disk))
		require.NoError(t, tgtadm("--mode account --op new --user %s --password %s", v.Data["auth_username"], v.Data["auth_password"]))
		require.NoError(t, tgtadm("--mode account --op bind --tid %d --user %s", i+1, v.Data["auth_username"]))
		require.NoError(t, tgtadm("--mode target --op bind --tid %d --initiator-name %s", i+1, initiator))
		b.request(201, "POST", "/v1/volume/targets", map[string]any{"node_uuid": id, "volume_type": "iscsi", "boot_index": i, "volume_id": v.ID})
	}
	b.move("provide", "available", nil)
	b.move("active", "active", nil)

	network := fmt.Sprintf("%s,guestfwd=tcp:%s:3260-cmd:socat - TCP4:%s", b.userNetwork("n"), guestHost, portal)
	guest := b.startGuest("bios", "-netdev", network, "-device", b.card()+",bootindex=1")
	testwait.Within(t, time.Minute, "the boot sector to read the second volume", func() bool { return strings.Contains(guest.out.String(), text) })
}
