// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"cmp"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// concerns are the problems that follow from the records of nodes, without a visit. A sound machine has nil, which takes no memory.
type concerns struct {
	check     health.MachineCheck
	stayedOff bool
	selfOff   health.Fault
	unerased  []health.Fault
}

// sharedOutlet is the fault of two nodes with one address and outlet, of which one has no port (S15).
var sharedOutlet = health.Fault{
	ID: "shared outlet", Kind: health.Machine, Condition: "shares its outlet with another node", Severity: node.HealthWarning,
	Text: "The two nodes count as one machine, because one has no plugin_port. Give both their ports.",
}

// concernsOf returns those that a node has. intruders are the other nodes that have reached its machine.
func concernsOf(n *node.Node, intruders []*node.Node, missingPort bool) *concerns {
	check := health.CheckMachine(n, intruders)
	if missingPort {
		check.Fault = cmp.Or(check.Fault, sharedOutlet)
	}
	return keepIfAny(concerns{check, n.StayedOff() && n.InUse(), health.SelfOff(n.SelfOffs()), health.Unerased(n)})
}

// concernsIn returns those that a health record lists.
func concernsIn(r health.Record) *concerns {
	return keepIfAny(concerns{r.MachineCheck(), r.Has(health.FromOutage), r.SelfOff(), r.Unerased()})
}

func keepIfAny(c concerns) *concerns {
	if c.equal(nil) {
		return nil
	}
	return new(c)
}

func (c *concerns) orNone() concerns {
	if c == nil {
		return concerns{}
	}
	return *c
}

func (c *concerns) equal(other *concerns) bool {
	a, b := c.orNone(), other.orNone()
	samePower := a.stayedOff == b.stayedOff && a.selfOff == b.selfOff
	return a.check == b.check && samePower && slices.Equal(a.unerased, b.unerased)
}
