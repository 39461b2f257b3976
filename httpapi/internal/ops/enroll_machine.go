// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"

	"ferrite/httpapi/internal/ops/quota"
	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory"
)

// machineWrites are the writes that create a node and its parts.
type machineWrites struct {
	node  *intake.Create // nil = it exists
	parts []intake.Add
}

// splitMachine separates the writes that create a machine from the others.
func splitMachine(writes []intake.Write) (machine machineWrites, rest []intake.Write) {
	for _, w := range writes {
		create, creates := w.(intake.Create)
		add, adds := w.(intake.Add)
		switch {
		case creates:
			machine.node = &create
		case adds && add.To != intake.Allocations:
			machine.parts = append(machine.parts, add)
		default:
			rest = append(rest, w)
		}
	}
	return machine, rest
}

// createMachine commits a new node together with its parts, or makes the dry run of that (F6). It returns the writes that are left,
// which are all of them if there is no such node, or if one commit cannot create it.
func (e enroller) createMachine(ctx context.Context, writes []intake.Write) ([]intake.Write, error) {
	machine, rest := splitMachine(writes)
	if machine.node == nil || len(machine.parts) == 0 {
		return writes, nil
	}

	reply, err := e.sendMachine(ctx, machine)
	if _, tooBig := reply.(inventory.TooBig); tooBig {
		return writes, nil
	}

	e.Tell(node.CreateNode{}.Handling().Told...)
	if n, created := reply.(*node.Node); created {
		e.Tell(toldOfProjects(node.CreateNode{Node: n})...)
	}
	e.audit(*machine.node, err)
	for _, part := range machine.parts {
		e.Tell(node.HandlingOf(singleCreations[part.To]).Told...)
		e.audit(part, err)
	}
	if err != nil {
		return nil, err
	}
	return rest, e.refresh()
}

// singleCreations are the messages by which the audit log names the creation of a part.
var singleCreations = map[intake.Collection]node.Msg{
	intake.Portgroups: inventory.Create[inventory.Portgroup]{},
	intake.Ports:      inventory.Create[inventory.Port]{},
	intake.Connectors: inventory.Create[inventory.VolumeConnector]{},
	intake.Targets:    inventory.Create[inventory.VolumeTarget]{},
}

func (e enroller) sendMachine(ctx context.Context, w machineWrites) (any, error) {
	n, err := e.newNode(*w.node)
	if err != nil {
		return nil, err
	}

	m := inventory.CreateMachine{Node: n}
	for _, part := range w.parts {
		body, err := asReceived(part.Body)
		if err != nil {
			return nil, err
		}
		if err := e.q.Into.Include(&m, part.To, body); err != nil {
			return nil, err
		}
	}
	if err := e.guardTargets(ctx, m); err != nil {
		return nil, err
	}

	release, err := e.Reserve(n, func() int { return weightOf(m) })
	if err != nil {
		return nil, err
	}
	defer release()

	e.Meta.DryRun = e.q.DryRun
	return e.Send(ctx, n.UUID, m)
}

// guardTargets checks the volumes that a machine names. That depends on its storage interface, whose default only the rules know.
func (e enroller) guardTargets(ctx context.Context, m inventory.CreateMachine) error {
	if len(m.Targets) == 0 || e.Who.System {
		return nil
	}

	e.Meta.DryRun = true
	reply, err := e.Send(ctx, m.Node.UUID, node.CreateNode{Node: m.Node})
	if err != nil {
		return err
	}

	withDefaults, _ := reply.(*node.Node)
	for _, target := range m.Targets {
		if err := e.q.Into.GuardVolume(withDefaults, target); err != nil {
			return err
		}
	}
	return nil
}

// weightOf returns what a machine counts against a quota.
func weightOf(m inventory.CreateMachine) int {
	return quota.Growth(nil, m.Node) + weightOfAll(m.Groups) + weightOfAll(m.Ports) + weightOfAll(m.Connectors) + weightOfAll(m.Targets)
}

func weightOfAll[T any](parts []*T) (weight int) {
	for _, x := range parts {
		weight += quota.Growth(nil, x)
	}
	return weight
}
