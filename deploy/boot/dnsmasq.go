// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"fmt"
	"net/netip"
	"net/url"
	"strings"

	"ferrite/internal/host/cpuarch"
)

// OwnTFTP stands for the address at which dnsmasq has received a machine's request.
const OwnTFTP = "self"

// Dnsmasq is what the site's dnsmasq must know: machines get iPXE by TFTP, or by HTTP where their firmware can, and iPXE gets the
// first script. tftp is the address of the server that has the files of iPXE; OwnTFTP names dnsmasq itself.
func Dnsmasq(bootURL, tftp string, names IPXENames) (string, error) {
	u, err := url.Parse(bootURL)
	if err != nil || u.Scheme != "http" || u.Host == "" || u.RawQuery != "" || u.User != nil || strings.ContainsAny(bootURL, ", \t\r\n") {
		return "", fmt.Errorf("boot: the boot URL is %q: wanted one like http://boot.example:6386, without TLS: firmware knows no authorities", bootURL)
	}
	server := ",," + tftp
	if tftp == OwnTFTP {
		server = ""
	} else if a, err := netip.ParseAddr(tftp); err != nil || !a.Is4() || a.IsUnspecified() {
		return "", fmt.Errorf("boot: the TFTP server is %q: wanted its IPv4 address, or %q", tftp, OwnTFTP)
	}
	if err := names.Validate(); err != nil {
		return "", err
	}
	base := strings.TrimRight(bootURL, "/")
	return fmt.Sprintf(`dhcp-match=set:ipxe,175
dhcp-match=set:bios,option:client-arch,0
dhcp-match=set:efi,option:client-arch,7
dhcp-match=set:efi,option:client-arch,9
dhcp-match=set:arm64,option:client-arch,11
dhcp-match=set:http,option:client-arch,16
dhcp-match=set:arm64-http,option:client-arch,19
dhcp-vendorclass=set:httpc,HTTPClient
dhcp-boot=tag:!ipxe,tag:bios,%[3]s%[2]s
dhcp-boot=tag:!ipxe,tag:efi,%[4]s%[2]s
dhcp-boot=tag:!ipxe,tag:arm64,%[5]s%[2]s
dhcp-boot=tag:!ipxe,tag:http,%[1]s%[6]s
dhcp-boot=tag:!ipxe,tag:arm64-http,%[1]s%[7]s
dhcp-option-force=tag:httpc,60,HTTPClient
dhcp-boot=tag:ipxe,%[1]s/boot/ipxe
`, base, server, names.For(cpuarch.X86, true), names.For(cpuarch.X86, false), names.For(cpuarch.ARM64, false), x86Path, arm64Path), nil
}
