// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"net/netip"

	"ferrite/bmc/ipmi"
	"ferrite/routing"
)

func (c Config) takesHints() bool { return c.PETListen != "" || c.Redfish.EventListen != "" }

// listenTraps receives platform event traps and Redfish events where configured: each triggers a reading of the BMC that sent it.
func (c *Conductor) listenTraps() error {
	if !c.cfg.takesHints() {
		return nil
	}
	if c.cfg.Cluster != nil {
		c.relay = routing.NewRelay()
	}
	hint := func(from netip.Addr) (nodes int, joined bool) {
		if c.stage.Load() < serving {
			return 0, false
		}
		if nodes, joined = c.fleet.Sweep().Hint(from); nodes == 0 {
			c.relay.Add(from)
		}
		return nodes, joined
	}
	if err := c.listenRedfishEvents(func(from netip.Addr) { hint(from) }); err != nil || c.cfg.PETListen == "" {
		return err
	}
	t, err := ipmi.ListenTraps(c.cfg.PETListen, hint)
	if err != nil {
		return err
	}
	c.traps = t
	c.began("traps", func(context.Context) error { return t.Close() })
	return nil
}

// TrapsAt is where platform event traps are received, "" = nowhere.
func (c *Conductor) TrapsAt() string {
	if c.traps == nil {
		return ""
	}
	return c.traps.Addr().String()
}
