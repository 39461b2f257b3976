// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"ferrite/node/inventory"
	"ferrite/node/inventory/hostaddr"
)

// network returns the network_data for the request's ip, bond and VLAN. All else is what the instance would have had.
func (q Request) network(m Machine) (data map[string]any, warnings []string, err error) {
	old, mac, simple := hostaddr.Read(m.network())
	if !simple && len(m.network()) > 0 {
		return nil, nil, errors.New("an ip, bond or vlan would replace its custom network_data: leave them out, or unset that field")
	}
	t := q.over(old.Text())
	if q.BondMode != "" && t.Bond == "" {
		return nil, nil, errors.New("it has no bond for the mode: name the bond's network cards too")
	}
	cards := m.Cards()
	c, warnings, err := cards.Parse(t)
	if err != nil {
		return nil, nil, err
	}
	for _, ip := range c.IPs {
		if q.IP == "" { // it has this address already
			break
		} else if other := m.Holder(ip.Addr()); other != "" {
			return nil, nil, fmt.Errorf("ip %s belongs to node %s", ip.Addr(), other)
		}
	}
	if len(c.Bond) == 0 {
		if mac, err = choosePort(m.Ports, cmp.Or(q.MAC, mac)); err != nil {
			return nil, nil, err
		}
	}
	return c.NetworkData(mac), append(warnings, cards.VLANWarnings(c.Link, mac)...), nil
}

// over returns a configuration with the request's values in place of its own.
func (q Request) over(t hostaddr.Text) hostaddr.Text {
	if q.MAC != "" { // a single card replaces the node's bond
		t.Bond = ""
	}
	if q.VLAN != 0 {
		t.VLAN = strconv.Itoa(q.VLAN)
	}
	t.IP, t.Gateway, t.DNS = cmp.Or(q.IP, t.IP), cmp.Or(q.Gateway, t.Gateway), cmp.Or(q.DNS, t.DNS)
	t.Bond, t.BondMode = cmp.Or(q.Bond, t.Bond), cmp.Or(q.BondMode, t.BondMode)
	return t
}

// checkNetwork is the part of Check for the address, the bond and the VLAN.
func (q Request) checkNetwork(several bool) error {
	switch {
	case q.IP == "" && cmp.Or(q.Gateway, q.DNS) != "", !q.SetsNetwork() && q.MAC != "":
		return errors.New("gateway, dns and mac need an ip")
	case several && q.IP != "":
		return errors.New(`one ip cannot serve several nodes: give each its own with a range, like "ferrite node set 'n[1-9]' 'ip=192.0.2.[1-9]/24'"`)
	case q.MAC != "" && cmp.Or(q.Bond, q.BondMode) != "":
		return errors.New("mac chooses a single network card, and a bond several: leave one of them out")
	case q.Installer != nil && q.setsLink():
		return errors.New("an installer takes its bond and its VLAN from its answer file: leave them out of the request")
	}
	t := q.over(hostaddr.Text{})
	_, badMode := hostaddr.ParseBondMode(t.BondMode)
	_, badVLAN := hostaddr.ParseVLAN(t.VLAN)
	if err := cmp.Or(badMode, badVLAN); err != nil || q.IP == "" {
		return err
	}
	_, err := hostaddr.Parse(hostaddr.Text{IP: q.IP, Gateway: q.Gateway, DNS: q.DNS})
	return err
}

// SetsNetwork reports whether the request gives its instance network_data of its own.
func (q Request) SetsNetwork() bool { return q.IP != "" || q.setsLink() }

func (q Request) setsLink() bool { return q.Bond != "" || q.BondMode != "" || q.VLAN != 0 }

// Cards joins the machine's ports with its port groups and with the interfaces of its inventory, in the order of their MAC addresses.
func (m Machine) Cards() hostaddr.Cards {
	byMAC := map[string]hostaddr.Card{}
	for _, p := range m.Ports {
		card := hostaddr.Card{MAC: p.Address, Port: true}
		if i := slices.IndexFunc(m.Groups, func(g *inventory.Portgroup) bool { return g.UUID == p.PortgroupUUID }); i >= 0 {
			card.Group, card.GroupMode = cmp.Or(m.Groups[i].Name, m.Groups[i].UUID), m.Groups[i].Mode
		}
		byMAC[p.Address] = card
	}
	for _, item := range m.NICs {
		nic, _ := item.(map[string]any)
		address, _ := nic["mac_address"].(string)
		mac, err := inventory.NormalizeMAC(address)
		if err != nil || byMAC[mac].Inspected { // a VLAN of the ramdisk follows its card, and has the same address
			continue
		}
		card := byMAC[mac]
		card.MAC, card.Inspected, card.NoCarrier = mac, true, nic["has_carrier"] == false
		card.Name, _ = nic["name"].(string)
		card.SpeedMbps, _ = strconv.Atoi(fmt.Sprint(nic["speed_mbps"]))
		byMAC[mac] = card
	}
	return slices.SortedFunc(maps.Values(byMAC), func(a, b hostaddr.Card) int { return cmp.Compare(a.MAC, b.MAC) })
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
