// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"slices"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/internal/host/wallclock"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// This file gives the gate what it needs from the replica, and asks it before a command is sent (G1).

// kin implements node.Kin.
type kin struct{ f *Fleet }

func (k kin) Parent(n *node.Node) *node.Node {
	parent, _ := k.f.cfg.Store.Node(n.ParentNode)
	return parent
}

func (k kin) Children(n *node.Node) []*node.Node    { return k.f.Family.Records(n) }
func (k kin) SameMachine(n *node.Node) []*node.Node { return k.f.cfg.Machines.SameMachine(n) }
func (k kin) SameBMC(n *node.Node) []*node.Node     { return k.f.cfg.Machines.SameBMC(n) }

// GateFacts returns the facts from which the protections of a machine follow. Only the power sync needs Shared too.
func (f *Fleet) GateFacts(n *node.Node) node.Facts {
	x := node.Facts{Now: f.cfg.Clock(), Drivers: f.skills, Kin: kin{f}, Trust: f.cfg.Doubts.Trust(), Wiring: wiring(f.cfg.Store, f.skills, n)}
	x.Skipped = wallclock.Skipped
	if d := f.cfg.Drivers[n.Interfaces["power"]]; d != nil { // also one that is disabled here, so that every API shows the same obstacles
		x.NoMachine = d.Caps.Recorded
	}
	return x
}

// clearance decides whether an effect may begin. It returns the outcome of one that may not, and otherwise only the Sight, if it looked.
// A look takes time, so the gate is asked last.
func (f *Fleet) clearance(n *node.Node, e node.Effect) (_ node.Done, begins bool) {
	d := e.Done()
	if n.LooksFirst(e) { // L6
		d.Sight = new(f.lookAt(n, true))
		d.NotBegun = n.Objection(*d.Sight).Why != ""
	}
	if d.NotBegun || !node.Commands(e) {
		return d, !d.NotBegun
	}
	if err := f.learnBeforeCommand(n, e); err != nil && f.ctx.Err() == nil {
		return refusedEffect(e, "Another node may have the same machine, and the BMC has not said which one it has: "+err.Error()), false
	}
	n = f.withPresentMachine(n)
	facts := f.effectFacts(n)
	_, obstacles := protection.Admit(&facts, n, e)
	switch {
	case protection.HeldByDoubt(obstacles):
		d.NotBegun = true
		return d, false
	case len(obstacles) > 0:
		return refusedEffect(e, f.describe(n, &facts, obstacles)), false
	default:
		return d, true
	}
}

func (f *Fleet) effectFacts(n *node.Node) node.Facts {
	facts := f.GateFacts(n)
	if n.Intent.Sync {
		facts.Shared = f.cfg.Machines.Shared(n)
	}
	return facts
}

// operate returns the means to carry out an effect of a node's open operation.
func (f *Fleet) operate(n *node.Node, e node.Effect) *operation.Op {
	acts := gate.Reads
	if node.Commands(e) {
		acts = e.Acts
	}
	return f.runner.On(n, acts, func(ctx context.Context) (gate.Pass, error) { return f.admitCommand(ctx, n, e) })
}

// admitCommand asks the gate again for a command of an effect that has begun. That may have waited for other nodes, for its turn, or for
// a shutdown that did not come. Doubt holds the next effect, and breaks none off.
func (f *Fleet) admitCommand(ctx context.Context, n *node.Node, e node.Effect) (gate.Pass, error) {
	n = f.withKeptOff(f.located(n))
	facts := f.effectFacts(n)
	facts.Trust = node.Trust{}
	if f.hasKin(n, e.Acts) { // the node's own record is fresh, because it is locked
		if _, err := f.cfg.Store.ReadIndex(ctx); err != nil {
			return gate.Pass{}, fmt.Errorf("%w: %w", bmc.ErrPermit, err)
		}
	}
	pass, obstacles := protection.Admit(&facts, n, e)
	if len(obstacles) > 0 {
		return pass, bmc.LastingError{Err: &node.Error{Op: n.Intent.Verb, Node: n.UUID, Kind: node.Conflict, Text: f.describe(n, &facts, obstacles)}}
	}
	return pass, nil
}

// hasKin reports whether there is another node whose protections could stop some acts.
func (f *Fleet) hasKin(n *node.Node, acts gate.Acts) bool {
	k := kin{f}
	if len(k.Children(n)) > 0 || len(k.SameMachine(n)) > 0 {
		return true
	}
	if n.Fed() && gate.Reaches(gate.Parent, acts) {
		return true
	}
	return gate.Reaches(gate.Neighbour, acts) && len(k.SameBMC(n)) > 0
}

// describe says why an effect is refused. The node's record may not name a node of another project, so the log does (A2).
func (f *Fleet) describe(n *node.Node, facts *node.Facts, obstacles []protection.Protection) string {
	if obstacles[0].Kind == gate.SharedWithNode { // that text names the other nodes
		return facts.Shared
	}
	if at := slices.IndexFunc(obstacles, func(p protection.Protection) bool { return !protection.Shows(n, p.Of) }); at >= 0 {
		p := obstacles[at]
		f.cfg.Logger.Warn("a node is held up by one of another project", "node", n.UUID, "other", p.Of.UUID, "reason", protection.Explain(p, true).Reason)
	}
	return protection.Describe(n, obstacles)
}
