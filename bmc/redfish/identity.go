// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/survey"
	"ferrite/node"
)

// identify is the only command that is meant for any machine.
const identify = "get identity"

// ReadIdentity implements bmc.Identifier.
func (d driver) ReadIdentity(ctx context.Context, n *node.Node) (node.Identity, error) {
	return query(ctx, d, n, identify, func(m *machine) (node.Identity, error) { return engine.IdentityOf(m.system), nil })
}

// ReadSigns implements bmc.Identifier.
func (d driver) ReadSigns(ctx context.Context, n *node.Node, of node.Identity) node.Signs {
	signs, _ := query(ctx, d, n, identify, func(m *machine) (signs node.Signs, _ error) {
		if !of.Admits(engine.IdentityOf(m.system)) {
			return signs, bmc.ErrOtherMachine
		}
		signs.Power, _ = m.powerState()
		found, _ := survey.NetworkCards(m.hasty().forSurvey())
		for _, card := range found.NICs {
			signs.Cards = append(signs.Cards, card.Address)
		}
		return signs, nil
	})
	return signs
}

// pinned runs a request that reads the system or changes something, at the node's own machine (I2).
func (m *machine) pinned(request func() error) error {
	if m.by.Pin == nil {
		return request()
	}
	return bmc.ForMachine(m.ctx, m.cfg.Witness, m.node, func(expected node.Identity) error {
		m.by.Pin.Machine = expected
		return request()
	})
}
