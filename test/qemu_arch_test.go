// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"ferrite/internal/testkit/testwait"

	"github.com/stretchr/testify/require"
)

// arm64Settings add ARM64 to a site whose common files are for x86.
func arm64Settings(t *testing.T) []string {
	folder := "arm64:file://" + guestFolder(t) + "/arm64"
	return []string{"--deploy-kernel-by-arch", folder + "/kernel", "--deploy-ramdisk-by-arch", folder + "/ramdisk"}
}

func (b *bootSite) startARM64(args ...string) *process {
	return runAs(b.t, "qemu-system-aarch64", nil, append(args, "-accel", "tcg", "-machine", "virt", "-cpu", "cortex-a57", "-m", "768",
		"-nographic", "-no-reboot", "-nodefaults", "-serial", "stdio", "-device", "virtio-rng-pci", "-boot", "menu=on,splash-time=0",
		"-drive", "if=pflash,format=raw,readonly=on,file=/usr/share/AAVMF/AAVMF_CODE.fd",
		"-drive", "if=pflash,format=raw,snapshot=on,file=/usr/share/AAVMF/AAVMF_VARS.fd")...)
}

func TestQemuBootsARM64FromOurISO(t *testing.T) {
	b, iso := guestSite(t, "redfish-virtual-media", "uefi", arm64Settings(t)...), t.TempDir()+"/cd.iso"
	b.set("/properties/cpu_arch", "aarch64")
	b.awaitAgent()
	require.NoError(t, os.WriteFile(iso, []byte(b.request(200, "GET", b.cd(), nil)), 0o600))
	b.bootGuest("arm64", "link-on-the-cd", "-drive", "if=none,id=cd,media=cdrom,file="+iso, "-device", "virtio-scsi-pci", "-device", "scsi-cd,drive=cd,bootindex=1",
		"-drive", "if=none,id=again,format=raw,readonly=on,file="+iso, "-device", "virtio-blk-pci,drive=again", // for Linux, which has no CD driver here
		"-netdev", b.userNetwork("n"), "-device", b.card()+",romfile=")
}

// The image is one of our CDs, behind a login that only the conductor has.
func TestQemuBootsALiveISOByIPXE(t *testing.T) {
	maker := awaitingGuest(t, "redfish-virtual-media", "uefi")
	iso := maker.request(200, "GET", maker.cd(), nil)
	source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "hush" {
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = io.WriteString(w, "a login is needed")
			return
		}
		http.ServeContent(w, r, "", time.Unix(1e9, 0), strings.NewReader(iso))
	}))
	t.Cleanup(source.Close)
	b := newBootSite(t, guestFolder(t), "ipxe")
	b.set("/deploy_interface", "ramdisk")
	b.set("/automated_clean", false)
	b.set("/instance_info", map[string]any{"boot_iso": strings.Replace(source.URL, "//", "//user:hush@", 1) + "/live.iso"})
	b.move("provide", "available", nil)
	b.move("active", "active", nil)
	guest := b.startGuest("uefi", "-netdev", b.userNetwork("n"), "-device", b.card()+",bootindex=1")
	testwait.Within(t, 5*time.Minute, "the system on the image", func() bool { return strings.Contains(guest.out.String(), "the guest has started") })
	require.NotContains(t, guest.out.String(), "hush")
}
