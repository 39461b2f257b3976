// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"maps"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory/outlets"
)

// BMCFields are the fields of a node that SharedAfter needs.
var BMCFields = []string{"uuid", "name", "power_interface", "driver_info"}

// MachineKeys returns the keys of driver_info that say, for any driver, which machine a node has.
func MachineKeys(drivers node.Drivers) (keys []string) {
	for _, skills := range drivers {
		r := skills.Reach
		keys = append(keys, r.Address, r.Port, r.System, r.Bridge)
		for _, behind := range r.Behind {
			keys = append(keys, behind...)
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool { return key == "" })
}

// SharedAfter returns the groups of nodes that would reach one machine if the named nodes got the given members of driver_info; nil
// removes a member. Names may be UUIDs. A group that the change does not add to is left out.
func SharedAfter(enrolled []Enrolled, names []string, info map[string]any, drivers node.Catalog) (groups [][]string) {
	names = slices.Sorted(slices.Values(names))
	named := func(ident string) bool {
		_, found := slices.BinarySearch(names, ident)
		return found
	}
	nodesOf, gains := map[string][]string{}, map[string]bool{}
	var book outlets.Index
	for i := range enrolled {
		e := &enrolled[i]
		n := e.probe()
		machine := drivers.MachineOf(n)
		if named(e.Name) || named(e.UUID) {
			before := machine
			n.DriverInfo = map[string]any{}
			maps.Copy(n.DriverInfo, e.DriverInfo)
			maps.Copy(n.DriverInfo, info)
			machine = drivers.MachineOf(n)
			gains[machine] = gains[machine] || machine != before
		}
		nodesOf[machine] = append(nodesOf[machine], e.label())
		book.Put(e.label(), outlets.Of(drivers.Drivers, n))
	}
	for _, machine := range slices.Sorted(maps.Keys(gains)) {
		first := nodesOf[machine][0]
		group := slices.Concat(nodesOf[machine], book.Others(first, book.Place(first)))
		if gains[machine] && machine != "" && len(group) > 1 {
			groups = append(groups, group)
		}
	}
	return groups
}

// warnOfOtherProtocols names an enrolled node, or one of an earlier row, that reaches the host of a new machine's BMC in another way.
// That is no error, because one host may serve several machines.
func warnOfOtherProtocols(machines []*Machine, enrolled []Enrolled, drivers node.Catalog) {
	labels := map[string]map[string][]string{} // by protocol and host
	note := func(protocol, host, label string) {
		if labels[protocol] == nil {
			labels[protocol] = map[string][]string{}
		}
		labels[protocol][host] = append(labels[protocol][host], label)
	}
	for i := range enrolled {
		n := enrolled[i].probe()
		note(drivers.SourceOf(n), drivers.HostOf(n), enrolled[i].label())
	}

	for _, m := range machines {
		if m.UUID != "" || m.host == "" {
			continue
		}
		for _, protocol := range slices.Sorted(maps.Keys(labels)) {
			others := labels[protocol][m.host]
			if len(others) == 0 || m.protocol == protocol {
				continue
			}
			who := "node " + others[0] + " has"
			if len(others) > 1 {
				who = fmt.Sprintf("node %s and %d more have", others[0], len(others)-1)
			}
			m.Warnings = append(m.Warnings, fmt.Sprintf("%s the host %s in %s: "+
				"if such a node is the same machine, keep it, and delete the new one instead of adopting it", who, m.host, protocol))
		}
		note(m.protocol, m.host, m.Name)
	}
}
