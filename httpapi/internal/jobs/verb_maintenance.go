// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

func maintenanceBody(target string, args map[string]any, _ any) (any, error) {
	reason, ok := args["reason"].(string)
	switch {
	case target != "on" && target != "off":
		return nil, invalid(`Invalid target: wanted "on" or "off", found %.80q`, target)
	case !ok && args["reason"] != nil:
		return nil, invalid("Invalid reason: wanted a string, found %s", wire.Shown(args["reason"]))
	case target == "on":
		return map[string]any{"reason": reason}, param.Only(args, "reason")
	case ok && reason == "" && args[ops.AuthorArg] == nil:
		return nil, invalid("Invalid reason: it is empty. Leave it out to end the whole maintenance.")
	default:
		return endMaintenanceBody(args)
	}
}

// endMaintenanceBody is empty, as in Ironic's request, unless the job ends only one reason or the hold of a restore, or also "may be in use".
func endMaintenanceBody(args map[string]any) (any, error) {
	if args[ops.RestoreHoldArg] == true {
		return args, param.Only(args, ops.RestoreHoldArg)
	}

	even, isBool := args[ops.EvenIfInUseArg].(bool)
	if !isBool && args[ops.EvenIfInUseArg] != nil {
		return nil, invalid("Invalid %s: wanted true or false, found %s", ops.EvenIfInUseArg, wire.Shown(args[ops.EvenIfInUseArg]))
	}

	if args[ops.AuthorArg] != nil && (node.Text(args[ops.AuthorArg]) == "" || args["reason"] == nil) {
		return nil, invalid("Invalid %s: wanted the name of a user, together with a reason.", ops.AuthorArg)
	}

	err := param.Only(args, "reason", ops.AuthorArg, ops.EvenIfInUseArg)
	if !even && args["reason"] == nil {
		return nil, err
	}
	return args, err
}

// reasonIn returns the reason in the body of a job for maintenance or a restore; "" = it has none.
func reasonIn(body string) string {
	args, _ := wire.DecodeObject([]byte(body)) // maintenanceBody has made it
	return node.Text(args["reason"])
}

func sendMaintenance(r nodeRequest, n *node.Node) error {
	return r.c.BeginMaintenance(r.ctx, n, reasonIn(r.body), false)
}

// sendMaintenanceEnd does not refuse a reason that the node lacks: checkReason has checked the job as a whole.
func sendMaintenanceEnd(r nodeRequest, n *node.Node) error {
	m := ops.MaintenanceEnd([]byte(r.body))
	if only := namedIn(r.body, n); only != nil {
		m.Only = only
	}
	return r.c.EndMaintenance(r.ctx, n, m)
}

// namedIn returns the reason of a node that the body of such a job names; nil = it names none.
func namedIn(body string, n *node.Node) *node.Reasons {
	args, _ := wire.DecodeObject([]byte(body))
	reason, named := args["reason"].(string)
	if !named {
		return nil
	}
	only := n.ReasonNamed(reason)
	only.Author = node.Text(args[ops.AuthorArg])
	return only
}

// The rules for the reasons of holds, which may be copies of last_error, and for their authors, whom the timeline names.
var (
	readReasons = policy.Must("node:get:last_error")
	readAuthors = policy.Must("node:history:get")
)

// maintenanceOf returns what the job does to the maintenance of its nodes; nil = nothing that concerns other holds.
func (w work) maintenanceOf(targets []inventory.JobTarget) *loss.Maintenance {
	var request node.SetMaintenance
	switch {
	case w.spec.Verb == inventory.JobMaintenance && w.spec.Target == "on":
		request = node.SetMaintenance{On: true, Reason: reasonIn(w.body), Author: w.c.Author()}
		return &loss.Maintenance{Request: request, Routine: node.Hold{Kind: node.HoldBatch, Reason: request.Reason}}
	case w.spec.Verb == inventory.JobMaintenance:
		request = ops.MaintenanceEnd([]byte(w.body))
		request.Reason = reasonIn(w.body)
	case w.spec.Verb != inventory.JobPatch || !unsetsMaintenance(w.body):
		return nil
	}

	return &loss.Maintenance{Request: request, Routine: loss.RoutineHold(w.findAll(targets))}
}

// checkReason refuses a job that ends a reason which none of its nodes has.
func (w work) checkReason(targets []inventory.JobTarget) error {
	if w.spec.Verb != inventory.JobMaintenance || w.spec.Target != "off" {
		return nil
	}
	return loss.CheckReason(reasonIn(w.body), w.findAll(targets))
}

// findAll returns the nodes of the targets that the caller may see.
func (w work) findAll(targets []inventory.JobTarget) (nodes []*node.Node) {
	for _, t := range targets {
		if n := w.find(t.UUID); n != nil {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// unsetsMaintenance reports whether a patch would take a node out of maintenance.
func unsetsMaintenance(patch string) bool {
	changes, err := wire.Nodes.ParsePatch([]byte(patch), wire.MaxMinor)
	if err != nil {
		return false
	}
	changes = slices.DeleteFunc(changes, func(op wire.Op) bool { return op.Parts[0] != "maintenance" })
	update, err := wire.PatchNode(&node.Node{Driver: "any", Maintenance: true}, changes, wire.MaxMinor)
	return err == nil && !update.Want.Maintenance
}

func (w work) ofMaintenance(n *node.Node) (_ loss.Loss, err error) {
	if w.maintenance == nil {
		return loss.Of(n, gate.Reads), nil
	}

	m := *w.maintenance
	switch named := namedIn(w.body, n); {
	case m.Request.On, m.Request.Only != nil:
	case named != nil:
		m.Request.Only = named
	default:
		m.Request.Only, err = ops.ReasonsIn(w.spec.FieldTerms(), n)
		if err != nil {
			return loss.Loss{}, err
		}
	}

	m.Request.Only = n.OwnFirst(m.Request.Only, w.c.Author())

	l := loss.Of(n, gate.Reads)
	if err := cmp.Or(n.RefusesForStop(m.Request), n.RefusesProject(w.c.Meta, m.Request), n.RefusesInBatch(m.Request)); err != nil {
		l = loss.Refused(n, err.Error())
	}
	shown := loss.Shown{Reasons: w.viewer.May(readReasons, n), Authors: w.viewer.May(readAuthors, n)}
	l.Notices = append(l.Notices, m.Notices(n, w.c.Meta, shown)...)
	return l, nil
}
