// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"slices"

	"ferrite/bmc"
	"ferrite/cluster"
	"ferrite/cluster/admin"
	"ferrite/cluster/routing"
	"ferrite/node"
)

// announcedDrivers is this conductor's cluster.Member.Drivers.
func (c *core) announcedDrivers() string { return routing.DriversOf(&c.cfg.Policy).Encode() }

// own turns gossip's View into the one that places nodes.
func (c *Conductor) own(v *cluster.View) *cluster.View {
	v = c.candidate.Own(c.identity, v)
	return v.ByDriver(c.absent(v))
}

// absent returns the registered conductors that are down or still starting, with the drivers of their last run.
func (c *Conductor) absent(v *cluster.View) (out []cluster.Member) {
	for name, last := range c.registered.All() {
		if m, alive := v.Find(name); !alive || m.Joining {
			out = append(out, cluster.Member{Name: name, Group: last.Group, Drivers: last.Announced})
		}
	}
	return out
}

// warnOfDrivers logs which machines the cluster's settings leave alone, and whose firmware work hardly any conductor can watch.
func (c *Conductor) warnOfDrivers() {
	v := c.placement.View()
	if c.membership != nil {
		v = c.own(c.membership.View()) // the View that places nodes may still have the drivers of this conductor's last run
	}
	watch := admin.WatchOf(c.store, v, c.cfg.Name, &c.cfg.Policy)
	for _, what := range slices.Concat(admin.LeftAlone(c.store, v, &c.cfg.Policy), watch.Lost()) {
		c.log.Warn(what)
	}
}

// warnOfLastWatch logs the firmware work that only this conductor can watch. It is called while the operator can still keep the driver (S17).
func (c *Conductor) warnOfLastWatch() {
	for _, what := range admin.WatchOf(c.store, c.placement.Newest(), c.cfg.Name, &c.cfg.Policy).OnlyBy(c.cfg.Name) {
		c.log.Warn(what)
	}
}

// policyFor is the policy of a node's conductors.
func (h *hardware) policyFor(n *node.Node) *node.Policy { return h.place.PolicyFor(n, &h.policy) }

// running returns the drivers of the conductors that serve a hardware type, this one's first.
func (h *hardware) running(hardwareType string) (all []cluster.Drivers) {
	all = append(all, routing.DriversOf(&h.policy))
	for _, m := range h.place.Newest().Members {
		if m.Drivers != "" && !m.Joining {
			all = append(all, cluster.DecodeDrivers(m.Drivers))
		}
	}
	return slices.DeleteFunc(all, func(d cluster.Drivers) bool { return !slices.Contains(d[cluster.Hardware], hardwareType) })
}

// Types are the hardware types that a running conductor has enabled.
func (h *hardware) Types() []node.HardwareType {
	types := slices.Clone(h.catalog.Types)
	for _, m := range h.place.Newest().Members {
		theirs := cluster.DecodeDrivers(m.Drivers)
		for _, name := range theirs[cluster.Hardware] {
			if _, known := types.Find(name); !known {
				types = append(types, foreignType(name, theirs))
			}
		}
	}
	return slices.DeleteFunc(types, func(t node.HardwareType) bool { return len(h.running(t.Name)) == 0 })
}

// foreignType describes a hardware type that only another conductor has. Gossip carries just names, so the type gets
// those of that conductor's interfaces that no built-in type has.
func foreignType(name string, theirs cluster.Drivers) node.HardwareType {
	t, builtin := bmc.HardwareType(name, nil), Skills().Types
	for _, kind := range node.InterfaceKinds {
		known := builtin.Interfaces(kind)
		own := slices.DeleteFunc(slices.Clone(theirs[kind]), func(in string) bool { return slices.Contains(known, in) })
		t.Interfaces[kind] = append(own, t.Interfaces[kind]...)
	}
	return t
}

// Offered returns this conductor's policy with the interfaces that any running conductor with a hardware type has enabled.
func (h *hardware) Offered(t node.HardwareType) node.Policy {
	p := h.policy
	p.Enabled = map[string][]string{}
	for _, d := range h.running(t.Name) {
		for _, kind := range node.InterfaceKinds {
			for _, name := range d[kind] {
				if !slices.Contains(p.Enabled[kind], name) {
					p.Enabled[kind] = append(p.Enabled[kind], name)
				}
			}
		}
	}
	return p
}
