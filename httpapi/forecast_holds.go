// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// readReasons is the rule for the reasons of holds, which may be copies of last_error.
var readReasons = policy.Must("node:get:last_error")

// maintenanceOf returns what the job does to the maintenance of its nodes; nil = nothing that concerns other holds.
func (f forecast) maintenanceOf(targets []inventory.JobTarget) *loss.Maintenance {
	var request node.SetMaintenance
	switch {
	case f.spec.Verb == inventory.JobMaintenance && f.spec.Target == "on":
		request = node.SetMaintenance{On: true, Reason: reasonIn([]byte(f.body))}
		return &loss.Maintenance{Request: request, Routine: node.Hold{Kind: node.HoldBatch, Reason: request.Reason}}
	case f.spec.Verb == inventory.JobMaintenance:
		request = ops.MaintenanceEnd([]byte(f.body))
		request.Reason = reasonIn([]byte(f.body))
	case f.spec.Verb != inventory.JobPatch || !unsetsMaintenance(f.body):
		return nil
	}

	return &loss.Maintenance{Request: request, Routine: loss.RoutineHold(f.findAll(targets))}
}

// checkReason refuses a job that ends a reason which none of its nodes has.
func (f forecast) checkReason(targets []inventory.JobTarget) error {
	if f.spec.Verb != inventory.JobMaintenance || f.spec.Target != "off" {
		return nil
	}
	return loss.CheckReason(reasonIn([]byte(f.body)), f.findAll(targets))
}

// findAll returns the nodes of the targets that the caller may see.
func (f forecast) findAll(targets []inventory.JobTarget) (nodes []*node.Node) {
	for _, t := range targets {
		if n := f.find(t.UUID); n != nil {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// unsetsMaintenance reports whether a patch would take a node out of maintenance.
func unsetsMaintenance(patch string) bool {
	ops, err := wire.Nodes.ParsePatch([]byte(patch), wire.MaxMinor)
	if err != nil {
		return false
	}
	ops = slices.DeleteFunc(ops, func(op wire.Op) bool { return op.Parts[0] != "maintenance" })
	update, err := wire.PatchNode(&node.Node{Driver: "any", Maintenance: true}, ops, wire.MaxMinor)
	return err == nil && !update.Want.Maintenance
}

func (f forecast) ofMaintenance(n *node.Node) (_ loss.Loss, err error) {
	m := *f.maintenance
	switch {
	case m.Request.On, m.Request.Only != nil:
	case m.Request.Reason != "":
		m.Request.Only = n.ReasonNamed(m.Request.Reason)
	default:
		m.Request.Only, err = ops.ReasonsIn(f.spec.FieldTerms(), n)
		if err != nil {
			return loss.Loss{}, err
		}
	}

	l := loss.Of(n, gate.Reads)
	if err := n.RefusesInBatch(m.Request); err != nil {
		l = loss.Refused(n, err.Error())
	}
	l.Notices = append(l.Notices, m.Notices(n, f.viewer.May(readReasons, n))...)
	return l, nil
}
