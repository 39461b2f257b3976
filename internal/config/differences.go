// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"slices"
	"strings"
)

// differences returns the options whose defaults are not Ironic's. Those with the same default and consequence form a group.
func differences() (groups [][]*ironicOption) {
	for _, o := range ironicOptions() {
		if o.difference.here == "" {
			continue
		}

		i := slices.IndexFunc(groups, func(group []*ironicOption) bool {
			return group[0].difference.here == o.difference.here && group[0].byDefault == o.byDefault
		})
		if i < 0 {
			groups = append(groups, []*ironicOption{o})
		} else {
			groups[i] = append(groups[i], o)
		}
	}
	return groups
}

func keysOf(options []*ironicOption) (all []string) {
	for _, o := range options {
		all = append(all, o.key())
	}
	return all
}

// Differences describes the defaults that this site would notice, because they are not Ironic's.
func (c *Config) Differences() (out []string) {
	if c.passesNeutronBy() {
		out = append(out, "default_network_interface is not set, so new nodes get noop although Neutron is called, and their switch ports are never "+
			"configured. Set it, or prefer_real_interfaces")
	}
	if len(c.ironicFiles) == 0 {
		return out
	}

	if inspectsOutsideNeutron(c) {
		out = append(out, "neutron.inspection_network is not set, so Neutron boots no agent for an inspection. Set it, "+
			"or let the DHCP server of your inspections send iPXE to /boot/ipxe at boot_url")
	}

	for _, group := range differences() {
		d := group[0].difference
		unset := keysOf(slices.DeleteFunc(slices.Clone(group), func(o *ironicOption) bool { return !c.misses(o) }))
		if len(unset) == 0 {
			continue
		}
		there := "Ironic's default is " + group[0].byDefault + ", but here"
		if group[0].byDefault == "" {
			there = "unlike in Ironic,"
		}
		verb := map[bool]string{true: "is", false: "are"}[len(unset) == 1]
		out = append(out, fmt.Sprintf("%s %s not set: %s %s", strings.Join(unset, ", "), verb, there, d.here))
	}
	return out
}

// misses reports whether the site leaves an option out, and would notice that its default is not Ironic's.
func (c *Config) misses(o *ironicOption) bool {
	return o.difference.noticed != nil && o.difference.noticed(c) && !c.mentions(o.key())
}

// CallsNeutron reports whether the settings name Neutron.
func (c *Config) CallsNeutron() bool { return callsNeutron(c) }

// passesNeutronBy reports whether new nodes get network interface noop although Neutron is set, and nobody has chosen that.
func (c *Config) passesNeutronBy() bool {
	chosen := c.Given("default_network_interface") || c.Given("prefer_real_interfaces")
	hasChoice := enables("network", "noop")(c) && len(c.Strings("enabled_network_interfaces")) != 1
	return callsNeutron(c) && hasChoice && !chosen
}

// mentions reports whether any source sets an option of Ironic's.
func (c *Config) mentions(key string) bool {
	_, written := c.ironic[key]
	_, ours := Find(key)
	given := ours && c.Given(key)
	return written || given
}
