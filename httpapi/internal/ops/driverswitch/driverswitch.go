// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package driverswitch

import (
	"maps"
	"net"
	"slices"
	"strings"

	"ferrite/node"
)

// Hardware is what the conductors offer.
type Hardware interface {
	Types() []node.HardwareType
	Drivers() node.Drivers
	Offered(node.HardwareType) node.Policy
}

// following are the kinds of interface that follow the driver. The others say how a machine is installed, which its operator decides.
var following = []string{"bios", "console", "firmware", "inspect", "management", "power", "raid", "vendor"}

// Complete returns the patch of n with all that its new driver needs, and with SwitchesDriver set. It returns other patches as they are.
func Complete(h Hardware, n *node.Node, m node.UpdateNode) (node.UpdateNode, error) {
	if m.Want.Driver == n.Driver || m.ResetInterfaces {
		return m, nil
	}
	types := node.HardwareTypeList(h.Types())
	from, _ := types.Find(n.Driver)
	to, known := types.Find(m.Want.Driver)
	if !known || from.AnyEnabled || to.AnyEnabled {
		return m, nil
	}

	next, needed := withInterfaces(h, from, to, m)
	hasBMC := func(n *node.Node) bool { return h.Drivers().Of(n, "power").Reach.Address != "" }
	if !needed || !hasBMC(n) || !hasBMC(next.Want) {
		return m, nil
	}

	next.SwitchesDriver = true
	touch(&next, "driver_info")
	return next, carryLogin(h.Drivers(), n, next.Want)
}

// withInterfaces returns a copy of the patch that replaces the interfaces which the new type lacks, and those which were only absent by
// default. needed says that it lacks some.
func withInterfaces(h Hardware, from, to node.HardwareType, m node.UpdateNode) (_ node.UpdateNode, needed bool) {
	before, after := h.Offered(from), h.Offered(to)
	m.Want = m.Want.Clone()
	m.Want.Interfaces = maps.Clone(m.Want.Interfaces)

	for _, kind := range following {
		name := m.Want.Interfaces[kind]
		if name != "" && slices.Contains(m.Changed, kind+"_interface") {
			continue
		}
		lacks := name != "" && !slices.Contains(to.Interfaces[kind], name)
		unchosen := name == "" || node.Absent(name) && name == before.Default(from, kind)
		if lacks || unchosen {
			m.Want.Interfaces[kind] = after.Default(to, kind)
			touch(&m, kind+"_interface")
		}
		needed = needed || lacks
	}
	return m, needed
}

func touch(m *node.UpdateNode, field string) {
	if !slices.Contains(m.Changed, field) {
		m.Changed = append(slices.Clip(m.Changed), field)
	}
}

// carryLogin gives want the host, user and password of n, where it has none for its new driver. The old keys stay for the console.
func carryLogin(d node.Drivers, n, want *node.Node) error {
	from, to := d.Of(n, "power").Reach, d.Of(want, "power").Reach
	for _, part := range []string{"username", "password"} {
		value := want.DriverInfo[from.Key(part)]
		if value != nil && want.DriverInfo[to.Key(part)] == nil {
			want.DriverInfo = node.With(want.DriverInfo, to.Key(part), value)
		}
	}
	if want.DriverInfo[to.Address] != nil {
		return nil
	}

	// With a port, a bridge or a system of its own, the machine may be one of many at its host.
	host, port, _ := net.SplitHostPort(d.Endpoint(n))
	machine := d.MachineOf(n)
	if port != from.DefaultPort || machine != node.BMCOf(machine) {
		return node.Refuse("UpdateNode", n, node.Invalid, "Node %s needs an address for driver %s, because the host of its BMC alone "+
			`may lead to another machine. Add bmc=ADDRESS to "ferrite node set", or set driver_info/%s.`, n.UUID, want.Driver, to.Address)
	}

	if to.URL {
		if strings.Contains(host, ":") {
			host = "[" + host + "]"
		}
		host = "https://" + host
	}
	want.DriverInfo = node.With(want.DriverInfo, to.Address, host)
	return nil
}
