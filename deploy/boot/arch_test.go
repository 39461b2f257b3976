// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"strings"
	"testing"

	"github.com/insomniacslk/dhcp/iana"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/cpuarch"
)

func TestProxyDHCPNamesIPXEByArchitecture(t *testing.T) {
	named := func(p ProxyDHCP, class string, arch iana.Arch) string {
		if reply := p.answer(t.Context(), discover(class, arch), 67); reply != nil {
			return reply.BootFileName
		}
		return ""
	}
	p := proxy
	require.Empty(t, named(p, "PXEClient", 11)+named(p, "HTTPClient", 19), "there is no iPXE for them")
	p.ARM64 = true
	require.Equal(t, IPXEForARM64, named(p, "PXEClient", 11))
	require.Equal(t, "http://boot.example/boot/aa64.efi", named(p, "HTTPClient", 19))
	require.Empty(t, named(p, "PXEClient", iana.EFI_RISCV64))
	p.Names = IPXENames{"arm64:own.efi", "x86_64:x.efi"}
	require.Equal(t, []string{"own.efi", "x.efi", IPXEForBIOS}, []string{named(p, "PXEClient", 11), named(p, "PXEClient", 9), named(p, "PXEClient", 0)})
}

func TestDnsmasqNamesNoServerForItsOwnTFTP(t *testing.T) {
	text, err := Dnsmasq("http://boot.example:6386", OwnTFTP, nil)
	if err != nil || !strings.Contains(text, "tag:bios,undionly.kpxe\n") || strings.Contains(text, OwnTFTP) {
		t.Errorf("%v\n%s", err, text)
	}
}

func TestDnsmasqGivesTheX86FileOnlyToX86(t *testing.T) {
	text, err := Dnsmasq("http://b", "192.0.2.1", IPXENames{"amd64-bios:own.pxe"})
	require.NoError(t, err)
	for _, line := range []string{
		"set:efi,option:client-arch,7", "set:efi,option:client-arch,9", "tag:!ipxe,tag:efi,snponly.efi,,192.0.2.1", "tag:bios,own.pxe,,192.0.2.1",
		"set:arm64,option:client-arch,11", "tag:!ipxe,tag:arm64,ipxe-arm64.efi,,192.0.2.1",
		"set:arm64-http,option:client-arch,19", "tag:!ipxe,tag:arm64-http,http://b/boot/aa64.efi",
	} {
		require.Contains(t, text, line+"\n")
	}
	for _, bad := range []string{"aarch64:a b", "aarch64:a\nport=1", "aarch64:../../etc/passwd", "a.efi"} {
		_, err = Dnsmasq("http://b", "192.0.2.1", IPXENames{bad})
		require.ErrorContains(t, err, "ipxe_bootfile_name_by_arch", bad)
	}
}

func TestANameForOneBootModeComesFirst(t *testing.T) {
	require.Equal(t, "b.efi", IPXENames{"aarch64:a.efi", "arm64-uefi:b.efi"}.For(cpuarch.ARM64, false))
}
