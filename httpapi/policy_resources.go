// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"

	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// resourceTarget returns the projects that a resource belongs to.
func resourceTarget(store persistence.Store, x any) policy.Target {
	switch x := x.(type) {
	case *node.Node:
		return targetOf(x)
	case *inventory.Allocation:
		return policy.Target{Owner: x.PlacedOwner}
	case *inventory.Runbook:
		return policy.Target{Owner: x.PlacedOwner}
	default:
		return nodeTarget(store, nodeUUIDOf(x))
	}
}

// readRules say whether a resource exists for a caller who names it, and whether lists show it. They are nil for kinds that belong to
// no project; only the rules of their routes guard those.
type readRules struct{ exists, list *policy.Rule }

func readRulesOf(x any) readRules {
	switch x.(type) {
	case *node.Node:
		return readRules{getNode, listNode}
	case *inventory.Port:
		return readRules{getNode, policy.Must("port:list")}
	case *inventory.Portgroup:
		return readRules{getNode, policy.Must("portgroup:list")}
	case *inventory.VolumeConnector, *inventory.VolumeTarget:
		return readRules{getNode, policy.Must("volume:list")}
	case *inventory.Allocation:
		return readRules{policy.Must("allocation:get"), policy.Must("allocation:list")}
	case *inventory.Runbook:
		return readRules{policy.Must("runbook:get"), policy.Must("runbook:list")}
	default:
		return readRules{}
	}
}

// visible reports whether a resource exists for a caller that has passed the route's rule (A2).
func (r *request) visible(x any) bool { return r.reads(readRulesOf(x).exists, x) }

// listed reports whether a list shows it to such a caller.
func (r *request) listed(x any) bool { return r.reads(readRulesOf(x).list, x) }

func (r *request) reads(rule *policy.Rule, x any) bool {
	return rule == nil || isPublicRunbook(x) || rule.Allows(r.who, resourceTarget(r.s.cfg.Store, x))
}

// readableBy returns reads for the items of a list.
func readableBy[T any](who policy.Principal, rule *policy.Rule, store persistence.Store) func(*T) bool {
	positions := rule.Positions(who)
	return func(x *T) bool {
		if n, ok := any(x).(*node.Node); ok && positions != nil { // the longest lists take the shortest way
			return positions.Allow(targetOf(n))
		}
		return isPublicRunbook(x) || rule.Allows(who, resourceTarget(store, x))
	}
}

func isPublicRunbook(x any) bool {
	book, ok := x.(*inventory.Runbook)
	return ok && book.Public
}

// defaultOwner makes the caller's project the owner of a new resource that names none.
func (r *request) defaultOwner(x any) {
	switch x := x.(type) {
	case *inventory.Allocation:
		if r.who.OwnsNewAllocations() {
			x.PlacedOwner = cmp.Or(x.PlacedOwner, r.who.Project)
		}
	case *inventory.Runbook:
		x.PlacedOwner = cmp.Or(x.PlacedOwner, r.who.Project)
	}
}

// authorizeChange applies a rule to a resource. An update is checked before and after, so that it cannot move a
// resource to a node or project on which the caller has no such right.
func (r *request) authorizeChange(rule *policy.Rule, x any) error {
	t := resourceTarget(r.s.cfg.Store, x)
	if isPublicRunbook(x) {
		return cmp.Or(r.require(policy.Must("runbook:update:public"), t), r.require(rule, t))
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

	if nodeTarget(r.s.cfg.Store, from).Owner == nodeTarget(r.s.cfg.Store, to).Owner {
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
			return policy.ForNodeField(field).Allows(who, targetOf(n))
		}
		t := resourceTarget(s.cfg.Store, x)
		return policy.Must(updateRule(x)).Allows(who, t)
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
