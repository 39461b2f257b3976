// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"

	"ferrite/httpapi/policy"
	"ferrite/inventory"
	"ferrite/node"
)

// access describes a resource other than a node to the policy: the projects that it belongs to and the rule for reading it.
// The rule is nil for kinds that belong to no project; only the rules of their routes guard those.
func access(store Reader, x any) (policy.Target, *policy.Rule) {
	switch x := x.(type) {
	case *inventory.Port:
		return nodeTarget(store, x.NodeUUID), policy.Must("port:get")
	case *inventory.Portgroup:
		return nodeTarget(store, x.NodeUUID), policy.Must("portgroup:get")
	case *inventory.VolumeConnector:
		return nodeTarget(store, x.NodeUUID), policy.Must("volume:get")
	case *inventory.VolumeTarget:
		return nodeTarget(store, x.NodeUUID), policy.Must("volume:get")
	case *inventory.Allocation:
		return policy.Target{Owner: x.PlacedOwner}, policy.Must("allocation:get")
	case *inventory.Runbook:
		return policy.Target{Owner: x.PlacedOwner}, policy.Must("runbook:get")
	default:
		return policy.Target{}, nil
	}
}

// visible reports whether a resource exists for a caller that has passed the route's rule (A2).
func (r *request) visible(x any) bool {
	if r.who.System {
		return true
	}
	if n, ok := x.(*node.Node); ok {
		return r.sees(n)
	}
	if book, ok := x.(*inventory.Runbook); ok && book.Public {
		return true
	}
	t, read := access(r.s.cfg.Reader, x)
	return read == nil || read.Allows(r.who, t)
}

// defaultOwner makes the caller's project the owner of a new resource that names none.
func (r *request) defaultOwner(x any) {
	switch x := x.(type) {
	case *inventory.Allocation:
		x.PlacedOwner = cmp.Or(x.PlacedOwner, r.who.Project)
	case *inventory.Runbook:
		x.PlacedOwner = cmp.Or(x.PlacedOwner, r.who.Project)
	}
}

// authorizeChange applies a rule to a resource. An update is checked before and after, so that it cannot move a
// resource to a node or project on which the caller has no such right.
func (r *request) authorizeChange(rule *policy.Rule, x any) error {
	t, _ := access(r.s.cfg.Reader, x)
	if book, ok := x.(*inventory.Runbook); ok && book.Public {
		return r.require(policy.Must("runbook:update:public"), t)
	}
	return r.require(rule, t)
}

// guardMove keeps a resource with the owner of its node (A6). Rights on both nodes are not enough: a lessee has those too.
// The system scope may move it anywhere, because it may also change the owners.
func (r *request) guardMove(old, next any) error {
	from, to := nodeUUIDOf(old), nodeUUIDOf(next)
	if r.who.System || from == to || to == "" {
		return nil
	}

	if nodeTarget(r.s.cfg.Reader, from).Owner == nodeTarget(r.s.cfg.Reader, to).Owner {
		return nil
	}
	return invalid("Unable to apply the requested node_uuid '%s'. Requested value was invalid: wanted two nodes with the same owner. "+
		"Ask an operator to move it.", to)
}

// nodeUUIDOf returns the UUID of the node that a resource is a part of; "" = it is of another kind.
func nodeUUIDOf(x any) string {
	switch x := x.(type) {
	case *inventory.Port:
		return x.NodeUUID
	case *inventory.Portgroup:
		return x.NodeUUID
	case *inventory.VolumeConnector:
		return x.NodeUUID
	case *inventory.VolumeTarget:
		return x.NodeUUID
	default:
		return ""
	}
}

// mayWrite returns the wire.View.MayWrite of a caller. One who may not write a field does not see the logins and signatures in it (L3).
func (s *Server) mayWrite(who policy.Principal) func(x any, field string) bool {
	if who.Unrestricted() {
		return nil
	}
	return func(x any, field string) bool {
		if n, ok := x.(*node.Node); ok {
			if field == "maintenance_reason" {
				field = "maintenance"
			}
			return s.rules.Of(policy.ForNodeField(field)).Allows(who, targetOf(n))
		}
		t, _ := access(s.cfg.Reader, x)
		return s.rules.Of(policy.Must(updateRule(x))).Allows(who, t)
	}
}

// updateRule names the rule for a change of a resource other than a node.
func updateRule(x any) string {
	switch x := x.(type) {
	case *inventory.Port:
		return "port:update"
	case *inventory.Portgroup:
		return "portgroup:update"
	case *inventory.VolumeConnector, *inventory.VolumeTarget:
		return "volume:update"
	case *inventory.Allocation:
		return "allocation:update"
	case *inventory.Chassis:
		return "chassis:update"
	case *inventory.DeployTemplate:
		return "deploy_template:update"
	case *inventory.InspectionRule:
		return "inspection_rule:update"
	case *inventory.Runbook:
		if x.Public {
			return "runbook:update:public"
		}
		return "runbook:update"
	default:
		return "default"
	}
}
