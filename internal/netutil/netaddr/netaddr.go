// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package netaddr

import (
	"net/netip"
	"strings"
)

// Subnet returns the /24 or /64 of an address, which stands for the network that BMCs share. It is invalid if the address is.
func Subnet(addr netip.Addr) netip.Prefix {
	addr = addr.Unmap()
	bits := 24
	if addr.Is6() {
		bits = 64
	}
	return netip.PrefixFrom(addr, bits).Masked()
}

// Host returns the host of an address or URL in one spelling, without a port or a prefix length.
func Host(address string) string {
	host := strings.ToLower(strings.TrimSpace(address))
	if _, rest, isURL := strings.Cut(host, "://"); isURL {
		host = rest
	}
	host, _, _ = strings.Cut(host, "/")
	if rest, bracketed := strings.CutPrefix(host, "["); bracketed {
		host, _, _ = strings.Cut(rest, "]")
	} else if name, port, _ := strings.Cut(host, ":"); onlyDigits(port) {
		host = name
	}
	if !strings.Contains(host, ":") { // IPv4 has one spelling
		return strings.TrimSuffix(host, ".")
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.Unmap().WithZone("").String()
	}
	return host
}

func onlyDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
