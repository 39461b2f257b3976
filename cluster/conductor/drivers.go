// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"net/netip"
	"slices"

	"ferrite/actors"
	"ferrite/bmc"
	"ferrite/cluster"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cluster/routing"
	"ferrite/node"
	"ferrite/persistence"
)

// Skills returns the hardware types and what the drivers can do.
func Skills() node.Catalog { return drivers.Skills() }

// witness is that of the fleet, which is made after the drivers and before their first request.
type witness struct{ c *core }

func (w witness) fleet() *actors.Fleet { return w.c.acting.Load().fleet }

func (w witness) Expected(n *node.Node) node.Identity { return w.fleet().Witness().Expected(n) }

func (w witness) Host(n *node.Node) string { return w.fleet().Witness().Host(n) }

func (w witness) Reconsider(ctx context.Context, n *node.Node) error {
	return w.fleet().Witness().Reconsider(ctx, n)
}

func (w witness) seeSSH(ctx context.Context, n *node.Node, seen node.SSHSeen) (node.SSHConsole, error) {
	return w.fleet().SSHWitness()(ctx, n, seen)
}

// host is what this conductor offers its drivers.
func (c *core) host() bmc.Host {
	return bmc.Host{
		Name: c.cfg.Name, DataDir: c.cfg.DataDir, Logger: c.log, TLS: c.cfg.APITLS, Go: c.spawn, Serve: c.serveHTTP, OnStop: c.began,
		Networks:   persistence.NewSetting(&c.lateStore, persistence.NetworksKey),
		Witness:    witness{c},
		Neighbours: func(n *node.Node) []*node.Node { return c.acting.Load().sharedBMCs.SameBMC(n) },
		SSHWitness: witness{c}.seeSSH,
		Hint: func(from netip.Addr) (nodes int, joined bool) {
			s := c.serving.Load()
			if s == nil {
				return 0, false
			}
			nodes, joined = s.fleet.Sweep().Hint(from)
			if nodes == 0 {
				c.relay.Add(from)
			}
			return nodes, joined
		},
		Demand: func() bmc.Demand {
			if s := c.serving.Load(); s != nil {
				return s.fleet.Sweep().Demand()
			}
			return bmc.Demand{}
		},
	}
}

func (c *core) takesHints() bool {
	return slices.ContainsFunc(c.descriptors, func(d bmc.Descriptor) bool { return d.Hints.Address != "" })
}

// listenHints opens the ports at which BMCs report events.
func (c *core) listenHints() (err error) {
	if c.takesHints() && c.cfg.Cluster != nil {
		c.relay = routing.NewRelay()
	}
	c.hintPorts = map[string]string{}
	for _, d := range c.descriptors {
		if err == nil && d.Hints.Address != "" {
			c.hintPorts[d.Hints.Setting], err = d.Hints.Open(c.host())
		}
	}
	return err
}

// TrapsAt is where platform event traps are received, "" = nowhere.
func (c *Conductor) TrapsAt() string { return c.hintPorts["ipmi.pet_listen"] }

// ration divides the rates by a View that places nodes. A frozen or unconfirmed View never gets here, so an isolated conductor does
// not take the others' shares (S3, S7).
func (c *Conductor) ration(v *cluster.View) {
	for _, d := range c.descriptors {
		if d.Share != nil {
			d.Share(routing.Sharers(v, c.cfg.Name, node.HardwareTypeList(d.Types).Names()))
		}
	}
}

// driverMetrics collects the figures of the drivers.
func (c *core) driverMetrics(s scrape) {
	for _, d := range c.descriptors {
		if d.Metrics == nil {
			continue
		}
		for _, m := range d.Metrics() {
			s.add(m.Name, m.Help, m.Value, m.Labels)
		}
	}
}

func (c *Conductor) listsOutlets(n *node.Node) bool {
	d := c.drivers[n.Interfaces["power"]]
	return d != nil && d.ListsOutlets != nil && d.ListsOutlets(n)
}
