// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// The preseed file makes the call if it and the kernel arguments have the same host name. A second boot then gets no installer.
func TestDebiansInstallerUnderEmulation(t *testing.T) {
	folder := os.Getenv("QEMU_INSTALLER")
	if folder == "" {
		t.Skip("takes minutes: make qemu-installer")
	}
	b := newBootSite(t, folder, "ipxe", "--boot-url", guestBoot, "--deploy-installer-settle-time", "2s")
	b.set("/automated_clean", false)
	b.move("provide", "available", nil)
	preseed := t.TempDir() + "/preseed.cfg"
	require.NoError(t, os.WriteFile(preseed, []byte("d-i preseed/early_command string "+
		`[ "$(debconf-get netcfg/get_hostname)" = __FERRITE_HOSTNAME__ ] && wget -O- __FERRITE_DONE_URL__ && wget -O- __FERRITE_DONE_URL__ && echo both calls have succeeded >/dev/ttyS0`+"\n"), 0o600))
	deploy := exec.Command(binary, "node", "deploy", "m", "--api", b.api, "--hostname", "{name}-one", "--answer-file", preseed,
		"--installer-kernel", "file://"+folder+"/linux", "--installer-initrd", "file://"+folder+"/initrd.gz", "--installer-args",
		"auto=true priority=critical url=__FERRITE_ANSWER_URL__ hostname=__FERRITE_HOSTNAME__ domain=example "+
			"netcfg/no_default_route=true netcfg/get_nameservers=10.0.2.3 console=ttyS0 no_timer_check") // the guest has no way out
	out, err := deploy.CombinedOutput()
	require.NoError(t, err, "%s", out)
	b.await("m", map[string]any{"provision_state": "wait call-back", "reservation": nil})

	machine := []string{"-m", "1536", "-netdev", b.userNetwork("n"), "-device", b.card() + ",bootindex=1"} // with less memory, it asks a question
	guest := b.startGuest("bios", machine...)
	testwait.Within(t, 10*time.Minute, "the installer's calls", func() bool { return strings.Contains(guest.out.String(), "both calls have succeeded") })
	b.requireNextDevice("bios", machine...)
	b.await("m", map[string]any{"provision_state": "active"})
	require.Contains(t, b.request(200, "GET", "/v1/nodes/m/history", nil), "the installer runs at")
}
