// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

// harm is the most that a request can do to a machine.
type harm int

const (
	harmless harm = iota
	reboots       // or switches it off
	flashes
	erases // or overwrites a disk, if the machine has no instance
	tearsDown
)

// provisionHarm is the worst that provision verbs can do.
var provisionHarm = map[string]harm{
	"inspect": reboots, "rescue": reboots, "unrescue": reboots, "service": reboots,
	"provide": erases, "clean": erases, "active": erases, "deploy": erases,
	"deleted": tearsDown, "undeploy": tearsDown, "rebuild": tearsDown,
}

func (o Order) worstCase() harm {
	switch {
	case o.Verb == "provision":
		return provisionHarm[o.Target]
	case o.Verb == "firmware", o.Verb == "baseline":
		return flashes
	case o.Verb == "power" && o.Target != string(node.PowerOn):
		return reboots
	default:
		return harmless
	}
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
	return machine{
		inUse:    n.Retired || (&node.Node{ProvisionState: n.ProvisionState}).InUse(), // a machine that was enrolled as in use is retired
		running:  n.PowerState != node.PowerOff,
		hasDisks: !cmdutil.LeavesDisks(n.DeployInterface),
	}
}

func (m machine) loss(worst harm) client.PlanGroup {
	g := client.PlanGroup{InUse: m.inUse, StopsSystem: m.running, Lost: m.inUse && worst == tearsDown, ErasesUnknownDisks: m.hasDisks && worst >= erases}
	g.DestroysData = g.Lost
	if worst == flashes {
		g.Firmware = []string{"unknown"}
	}
	return g
}
