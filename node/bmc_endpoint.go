// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// Host normalizes a user-supplied BMC address for lookup: it folds case and strips URL brackets and surrounding blanks.
func Host(s string) string {
	s = strings.ToLower(strings.TrimSpace(s))
	if strings.HasPrefix(s, "[") && strings.HasSuffix(s, "]") {
		s = s[1 : len(s)-1]
	}
	return s
}

// Endpoint is the network address of the node's BMC, "192.0.2.7:623" or "bmc7.example:623", in canonical form; "" when its power
// interface has no BMC, or driver_info no usable address. Names are not resolved: a name and its address are two endpoints, and
// MachineOf detects that they are one BMC.
func (d Drivers) Endpoint(n *Node) string {
	host, port := d.WhereIs(n)
	if host == "" {
		return ""
	}
	host, _ = spelled(host)
	return host + ":" + port
}

// spelled returns the canonical form of a host, ready for a port to be appended; ip false = it is a name.
func spelled(host string) (s string, ip bool) {
	a, err := netip.ParseAddr(host)
	switch a = a.Unmap(); {
	case err != nil:
		return host, false
	case a.Is6():
		return "[" + a.String() + "]", true
	default:
		return a.String(), true
	}
}

// WhereIs is the host that driver_info names, in lower case, and its port; "" = none.
func (d Drivers) WhereIs(n *Node) (host, port string) {
	s := d.of(n, "power")
	if s == nil || s.Reach.Address == "" {
		return "", ""
	}
	host, _ = n.DriverInfo[s.Reach.Address].(string)
	port = s.Reach.DefaultPort
	if s.Reach.URL {
		host, port = ofURL(host, port)
	}
	host = strings.TrimSuffix(Host(host), ".")
	switch v := n.DriverInfo[s.Reach.Port].(type) {
	case string:
		port = strings.TrimSpace(v)
	case float64:
		port = strconv.FormatFloat(v, 'f', -1, 64)
	case fmt.Stringer: // a JSON number kept as it was written
		port = v.String()
	}
	if p, err := strconv.ParseUint(port, 10, 16); err == nil {
		port = strconv.FormatUint(p, 10)
	}
	return host, port
}

// ofURL takes host and port out of an address that may be a URL: "https://bmc7.example:8443/redfish/v1", or a part of that.
func ofURL(s, port string) (host, at string) {
	scheme, rest, whole := strings.Cut(strings.TrimSpace(s), "://")
	switch {
	case !whole:
		rest = scheme
	case strings.EqualFold(scheme, "http"):
		port = "80"
	}
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		rest = rest[:i]
	}
	if i := strings.LastIndexByte(rest, ':'); i > 0 && (strings.HasSuffix(rest[:i], "]") || !strings.Contains(rest[:i], ":")) { // otherwise the colon belongs to an IPv6 address
		rest, port = rest[:i], rest[i+1:]
	}
	return rest, port
}

// BMCAddress is the IP address of the node's BMC, given or last resolved; zero = unknown.
func (d Drivers) BMCAddress(n *Node) netip.Addr {
	host, _ := d.WhereIs(n)
	ip, err := netip.ParseAddr(host)
	if err != nil {
		ip, _ = netip.ParseAddr(Host(n.Resolved)) // zero if the name was never resolved
	}
	return ip.Unmap()
}

// AddressKeys returns the keys of driver_info that say, for any driver, which machine a node has. They are sorted.
func (d Drivers) AddressKeys() []string {
	var keys []string
	for _, s := range d {
		keys = append(keys, s.Reach.Address, s.Reach.Port, s.Reach.Bridge, s.Reach.System)
		for _, behind := range s.Reach.Behind {
			keys = append(keys, behind...)
		}
	}
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return key == "" })
}
