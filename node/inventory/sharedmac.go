// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"strconv"
)

// sharedMACs are addresses that many machines have at once.
var sharedMACs = []string{
	"00:00:00:00:00:00", "ff:ff:ff:ff:ff:ff",
	"be:3a:f2:b6:05:9f", "b0:3a:f2:b6:05:9f", // the host's end of the USB link to a Supermicro BMC
}

// SharedMAC reports whether a normalized address is known to be the same in many machines, so that it identifies none of them.
func SharedMAC(mac string) bool { return slices.Contains(sharedMACs, mac) }

// Identifying reports whether an agent can find its node by the port's address.
func (p *Port) Identifying() bool { return !SharedMAC(p.Address) }

// FactoryMAC reports whether a normalized address comes from a manufacturer's range. The others are made up by software, which
// may make up the same one in every machine.
func FactoryMAC(mac string) bool {
	first, err := strconv.ParseUint(mac[:min(len(mac), 2)], 16, 8)
	return err == nil && first&0b11 == 0 && !SharedMAC(mac)
}

// Identifies reports whether the addresses that a machine reports show it to be the node with these ports. Made-up addresses are not
// enough if both the machine and the node have factory addresses and none of those agree.
func Identifies(macs []string, ports []*Port) bool {
	matches, hasFactory := false, false
	for _, p := range ports {
		match, factory := slices.Contains(macs, p.Address) && !SharedMAC(p.Address), FactoryMAC(p.Address)
		if match && factory {
			return true
		}
		matches, hasFactory = matches || match, hasFactory || factory
	}
	return matches && (!hasFactory || !slices.ContainsFunc(macs, FactoryMAC))
}
