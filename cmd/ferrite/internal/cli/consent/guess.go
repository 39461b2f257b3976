// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/gate"
)

// harmless are the acts of an order that harms no machine.
const harmless = gate.Reads

// harmful are the acts that a guess reports.
const harmful = gate.Cuts | gate.Erases | gate.Flashes | gate.EndsInstance

// worstCase returns the harmful acts that the order may have on any node.
func (o Order) worstCase() gate.Acts {
	acts := harmless
	switch o.Verb {
	case "provision":
		acts = worstOfProvision(o.Target)
	case "firmware", "baseline":
		acts = gate.TakesDown | gate.Flashes
	case "power":
		acts = node.DeclaredActs(node.SetPower{Target: node.PowerState(o.Target)})
	}
	return cmp.Or(acts&harmful, harmless)
}

// neverDone are the acts that the flows of some verbs do not have, whatever the node.
var neverDone = map[string]gate.Acts{
	"adopt": gate.TakesDown | gate.Erases, "inspect": gate.Erases, "rescue": gate.Erases, "unrescue": gate.Erases,
}

// worstOfProvision adds to what a verb declares what only its plan would show: a flow may take the machine down, and work on its disks.
func worstOfProvision(verb string) gate.Acts {
	acts := node.DeclaredActs(node.SetProvision{Verb: verb})
	if acts.Has(gate.Provisions | gate.Offers | gate.EndsInstance | gate.Examines) {
		acts |= (gate.TakesDown | gate.Erases) &^ neverDone[verb]
	}
	return acts
}

// guess stands in for the conductor's plan. It assumes that every node accepts the request, and the worst of nodes that it may not read.
func (o Order) guess(ctx context.Context, why string) (*client.Plan, error) {
	worst := o.worstCase()
	if worst == harmless {
		return &client.Plan{}, nil
	}
	var order []machine
	names := map[machine][]string{}
	fields := []string{"provision_state", "power_state", "retired", "deploy_interface"}
	err := cmdutil.ForNamed(ctx, o.API, o.Names, fields, func(ident string, n *client.Node) {
		m := machineOf(n)
		if names[m] == nil {
			order = append(order, m)
		}
		names[m] = append(names[m], ident)
	})
	plan := &client.Plan{Warnings: []string{"This is the worst case, judged by the nodes' states: " + why}}
	switch {
	case client.Status(err) == http.StatusUnauthorized, errors.As(err, new(*url.Error)):
		return nil, err
	case err != nil:
		unread := machine{running: true, hasDisks: true}
		order, names = []machine{unread}, map[machine][]string{unread: o.Names}
		plan.Warnings = []string{"The nodes cannot be read, and may be in use: " + whyNoPlan(err)}
	}
	for _, m := range order {
		g := m.loss(worst)
		g.Nodes, g.Count = hostrange.Fold(names[m]), len(names[m])
		plan.Groups = append(plan.Groups, g)
	}
	plan.Lost = countNodes(plan.Groups, func(g client.PlanGroup) bool { return g.Lost })
	plan.Running = countNodes(plan.Groups, func(g client.PlanGroup) bool { return g.StopsSystem })
	if !o.needsConsent(plan) {
		plan.Warnings = nil
	}
	return plan, nil
}

// machine is what a guess knows of a node.
type machine struct {
	inUse, running bool
	hasDisks       bool // its deploy interface touches them
}

func machineOf(n *client.Node) machine {
	record := node.Node{ProvisionState: n.ProvisionState, Reinstalls: true} // the state does not show whether a deployment is a rebuild
	return machine{
		inUse:    n.Retired || record.InUse(), // a machine that was enrolled as in use is retired
		running:  n.PowerState != node.PowerOff,
		hasDisks: !cmdutil.LeavesDisks(n.DeployInterface),
	}
}

func (m machine) loss(worst gate.Acts) client.PlanGroup {
	if !m.hasDisks {
		worst &^= gate.Erases
	}
	g := client.PlanGroup{InUse: m.inUse, StopsSystem: m.running, ErasesUnknownDisks: worst.Has(gate.Erases)}
	g.Lost = m.inUse && worst.Harm() == gate.TearsDown
	g.DestroysData = g.Lost
	if worst.Has(gate.Flashes) {
		g.Firmware = []string{"unknown"}
	}
	return g
}
