// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"

	"ferrite/internal/text/hostrange"
)

const maxHosts = 64

// Host is a conductor's name and the IP address at which the others reach it.
type Host struct{ Name, Address string }

var nameForm = regexp.MustCompile(`^\w[\w.-]{0,254}$`)

func (h Host) check() error {
	if !nameForm.MatchString(h.Name) {
		return fmt.Errorf("the name is %.80q: wanted letters, digits, dots, - and _", h.Name)
	}
	if ip := net.ParseIP(h.Address); !ip.IsGlobalUnicast() && !ip.IsLoopback() {
		return fmt.Errorf("the address of %s is %.80q: wanted the IP address at which other conductors reach it, without a port", h.Name, h.Address)
	}
	return nil
}

// Loopback reports whether the address is reachable from this machine only.
func (h Host) Loopback() bool { return net.ParseIP(h.Address).IsLoopback() }

func (h Host) at(port string) string { return net.JoinHostPort(h.Address, port) }

// ParseHosts pairs two lists, which may hold ranges. Without names the hosts are c1, c2 and so on.
func ParseHosts(addresses, names string) ([]Host, error) {
	if strings.TrimSpace(addresses) == "" {
		return nil, errors.New("--hosts is missing: wanted the conductors' IP addresses, like 10.0.0.1,10.0.0.2,10.0.0.3")
	}
	ips, err := hostrange.Expand(addresses, maxHosts)
	if err != nil {
		return nil, fmt.Errorf("--hosts: %w", err)
	}
	if n := len(strings.FieldsFunc(addresses, func(r rune) bool { return r == ',' })); len(ips) < n { // Expand drops duplicates
		return nil, fmt.Errorf("--hosts has %d entries but %d distinct addresses: wanted each once", n, len(ips))
	}
	labels, err := hostrange.Expand(cmp.Or(names, fmt.Sprintf("c[1-%d]", len(ips))), maxHosts)
	if err != nil {
		return nil, fmt.Errorf("--names: %w", err)
	}
	if len(labels) != len(ips) {
		return nil, fmt.Errorf("--names has %d distinct names for %d hosts: wanted one for each", len(labels), len(ips))
	}
	hosts := make([]Host, len(ips))
	for i, ip := range ips {
		hosts[i] = Host{Name: labels[i], Address: ip}
		if err := hosts[i].check(); err != nil {
			return nil, err
		}
		if hosts[i].Loopback() != hosts[0].Loopback() {
			return nil, fmt.Errorf("%s and %s cannot reach each other: wanted only loopback addresses, or none", ips[0], ip)
		}
	}
	return hosts, nil
}
