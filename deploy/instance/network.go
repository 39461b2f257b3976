// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/hostaddr"
	"ferrite/inventory"
)

// network returns the network_data for the request's ip. Gateway, name servers and port are those that the instance would have had, unless
// the request has others.
func (q Request) network(m Machine) (map[string]any, error) {
	old, mac, simple := hostaddr.Read(m.network())
	if !simple && len(m.network()) > 0 {
		return nil, errors.New("an ip would replace its custom network_data: leave the ip out, or unset that field")
	}
	c, err := hostaddr.Parse(hostaddr.Text{IP: q.IP, Gateway: cmp.Or(q.Gateway, old.Text().Gateway), DNS: cmp.Or(q.DNS, old.Text().DNS)})
	if err != nil {
		return nil, err
	}
	for _, ip := range c.IPs {
		if other := m.Holder(ip.Addr()); other != "" {
			return nil, fmt.Errorf("ip %s belongs to node %s", ip.Addr(), other)
		}
	}
	if mac, err = choosePort(m.Ports, cmp.Or(q.MAC, mac)); err != nil {
		return nil, err
	}
	return c.NetworkData(mac), nil
}

func (m Machine) network() map[string]any { return hostaddr.OfInstance(m.NetworkData, m.InstanceInfo) }

// choosePort returns the given MAC address, or else that of the only port, or of the only one that boots from the network.
func choosePort(ports []*inventory.Port, given string) (string, error) {
	var all, booting []string
	for _, p := range ports {
		if all = append(all, p.Address); p.PXEEnabled {
			booting = append(booting, p.Address)
		}
	}
	switch mac := strings.ToLower(strings.ReplaceAll(given, "-", ":")); {
	case len(all) == 0:
		return "", errors.New("it has no port for the ip: inspect it, or enroll it with a mac")
	case slices.Contains(all, mac):
		return mac, nil
	case mac != "":
		return "", fmt.Errorf("it has no port with mac %.40q: wanted one of %.400s", given, strings.Join(all, ", "))
	case len(all) == 1:
		return all[0], nil
	case len(booting) == 1:
		return booting[0], nil
	}
	return "", fmt.Errorf("it has several ports: give the mac of the one for the ip, one of %.400s", strings.Join(all, ", "))
}
