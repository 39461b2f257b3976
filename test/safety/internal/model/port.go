// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	"ferrite/node/gate"
	"ferrite/test/safety/internal/timeline"
)

// Port is what Neutron has bound at the switch port of a machine's first card.
type Port struct {
	Ours   bool   // a port in the agents' network
	Tenant string // the network of a VIF; "" = none
}

// Networks lists those in which the card is bound.
func (p Port) Networks() (bound []string) {
	if p.Ours {
		bound = append(bound, timeline.Ours)
	}
	if p.Tenant != "" {
		bound = append(bound, p.Tenant)
	}
	return bound
}

// Network returns the one into which the switch is to put the card; "" = none.
func (p Port) Network() string {
	if p.Ours {
		return timeline.Ours
	}
	return p.Tenant
}

// Bind changes the bindings. The switch follows after a delay, and so may undo a later change that was faster (S18).
func (m *Machine) Bind(want Port, delay time.Duration) {
	if want == m.Port {
		return
	}
	joinsOurs := want.Ours && !m.Port.Ours
	joinsTenant := want.Tenant != "" && want.Tenant != m.Port.Tenant
	if joinsOurs || joinsTenant {
		m.world.Did |= gate.Binds
	}
	m.Port = want
	m.world.Log(m, timeline.Rewiring{What: "change the network", Bound: want.Networks()})
	wire := func() {
		m.world.Log(m, timeline.Wired{Network: want.Network(), Astray: want.Network() != m.Port.Network()})
	}
	if delay == 0 {
		wire()
		return
	}
	m.world.After(delay, wire)
}
