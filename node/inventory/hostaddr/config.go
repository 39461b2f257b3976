// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostaddr

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// maxValues limits each list of a Config.
const maxValues = 16

// DHCP is the ip of a machine without a static address.
const DHCP = "dhcp"

// Config is the configuration of one network card, bond or VLAN.
type Config struct {
	Link
	IPs      []netip.Prefix // host addresses with the lengths of their networks; none = DHCP, which only a bond or a VLAN needs to be told
	Gateways []netip.Addr   // at most one for each IP version
	DNS      []netip.Addr
}

// Text is a Config as users write it. Blanks, commas, semicolons or | separate several values.
type Text struct {
	IP      string // like 192.0.2.7/24
	Prefix  string // a length or a netmask, for the addresses that have none
	Gateway string
	DNS     string

	Bond     string // its network cards
	BondMode string
	VLAN     string
}

// Static reports whether the text gives an address.
func (t Text) Static() bool { return t.IP != "" && !strings.EqualFold(t.IP, DHCP) }

// Empty reports whether the text leaves the network to the image.
func (t Text) Empty() bool { return !t.Static() && t.Bond == "" && t.VLAN == "" }

// Parse refuses a configuration with which the machine could not be reached. It never guesses a prefix length.
func Parse(t Text) (c Config, err error) {
	if c.Link, err = parseLink(t); err != nil || !c.Plain() && !t.Static() {
		return c, err
	}
	ips := split(t.IP)
	if len(ips) == 0 {
		return c, errors.New("ip is missing: wanted an address like 192.0.2.7/24")
	} else if max(len(ips), len(split(t.Gateway)), len(split(t.DNS))) > maxValues {
		return c, fmt.Errorf("wanted at most %d addresses in each of ip, gateway and dns", maxValues)
	}
	var bare netip.Addr // the last address that took t.Prefix
	for _, text := range ips {
		ip, err := parseIP(text, strings.TrimPrefix(strings.TrimSpace(t.Prefix), "/"))
		if err != nil {
			return c, fmt.Errorf("ip %.60q: %w", text, err)
		}
		if slices.ContainsFunc(c.IPs, func(other netip.Prefix) bool { return other.Addr() == ip.Addr() }) {
			return c, fmt.Errorf("ip %s is given twice", ip.Addr())
		}
		if !strings.Contains(text, "/") {
			if bare.IsValid() && bare.Is4() != ip.Addr().Is4() {
				return c, errors.New("one prefix cannot serve IPv4 and IPv6: write each ip with its length, like 2001:db8::7/64")
			}
			bare = ip.Addr()
		}
		c.IPs = append(c.IPs, ip)
	}
	if c.Gateways, err = parseHosts("gateway", t.Gateway); err != nil {
		return c, err
	}
	if c.DNS, err = parseHosts("dns", t.DNS); err != nil {
		return c, err
	}
	return c, c.checkGateways()
}

// Text returns what Parse reads as c.
func (c Config) Text() Text {
	t := Text{IP: join(c.IPs), Gateway: join(c.Gateways), DNS: join(c.DNS), Bond: strings.Join(c.Bond, " "), BondMode: c.BondMode}
	if c.VLAN > 0 {
		t.VLAN = strconv.Itoa(c.VLAN)
	}
	if t.IP == "" && !c.Plain() {
		t.IP = DHCP
	}
	return t
}

func split(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;|", r) })
}

func join[T fmt.Stringer](values []T) string {
	texts := make([]string, len(values))
	for i, value := range values {
		texts[i] = value.String()
	}
	return strings.Join(texts, " ")
}

func parseHost(text string) (netip.Addr, error) {
	addr, err := netip.ParseAddr(text)
	switch {
	case err != nil || addr.Zone() != "" || addr.Is4In6():
		return addr, errors.New("wanted an IP address like 192.0.2.7 or 2001:db8::7, without leading zeros")
	case !addr.IsGlobalUnicast() && !addr.IsLinkLocalUnicast() && !addr.IsLoopback():
		return addr, errors.New("wanted the address of one host")
	}
	return addr, nil
}

func parseHosts(name, list string) (hosts []netip.Addr, _ error) {
	for _, text := range split(list) {
		addr, err := parseHost(text)
		if err != nil {
			return nil, fmt.Errorf("%s %.60q: %w", name, text, err)
		}
		hosts = append(hosts, addr)
	}
	return hosts, nil
}

func parseIP(text, prefix string) (ip netip.Prefix, _ error) {
	host, own, hasOwn := strings.Cut(text, "/")
	if hasOwn {
		prefix = own
	}
	addr, err := parseHost(host)
	if err != nil {
		return ip, err
	} else if prefix == "" {
		return ip, errors.New("the prefix length is missing: write it like 192.0.2.7/24 or 2001:db8::7/64")
	}
	ip = netip.PrefixFrom(addr, prefixLength(prefix, addr))
	switch hasEnds := ip.Bits() < addr.BitLen()-1; { // a link between two hosts uses both of its addresses
	case ip.Bits() < 1:
		return ip, fmt.Errorf("wanted a prefix length from 1 to %d or a netmask, found %.50q", addr.BitLen(), prefix)
	case hasEnds && ip == ip.Masked():
		return ip, errors.New("wanted the address of a host, not that of its network")
	case hasEnds && addr.Is4() && !ip.Contains(addr.Next()):
		return ip, errors.New("wanted the address of a host, not the broadcast address")
	}
	return ip, nil
}

// prefixLength reads a length, or a netmask for addr. It returns 0 for anything else.
func prefixLength(text string, addr netip.Addr) int {
	if mask, err := netip.ParseAddr(text); err == nil && mask.Is4() == addr.Is4() {
		ones, _ := net.IPMask(mask.AsSlice()).Size()
		return ones
	}
	length, _ := strconv.Atoi(text)
	return length
}

func (c Config) checkGateways() error {
	for i, gateway := range c.Gateways {
		switch {
		case slices.ContainsFunc(c.Gateways[:i], func(other netip.Addr) bool { return other.Is4() == gateway.Is4() }):
			return fmt.Errorf("gateway %s: wanted at most one for IPv4 and one for IPv6", gateway)
		case slices.ContainsFunc(c.IPs, func(ip netip.Prefix) bool { return ip.Addr() == gateway }):
			return fmt.Errorf("gateway %s is the machine's own ip", gateway)
		case c.networkOf(gateway) < 0:
			return fmt.Errorf("gateway %s is not in the network of ip %s", gateway, join(c.IPs))
		}
	}
	return nil
}

// networkOf returns the index of the first address that reaches a gateway, or -1.
func (c Config) networkOf(gateway netip.Addr) int {
	return slices.IndexFunc(c.IPs, func(ip netip.Prefix) bool {
		return ip.Contains(gateway) || ip.Addr().Is6() && gateway.Is6() && gateway.IsLinkLocalUnicast()
	})
}
