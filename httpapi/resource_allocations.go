// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// allocations get their node in the background: a POST does not wait for it.
var allocations = &resource[inventory.Allocation]{
	path: "allocations", param: "{allocation}", rulePrefix: "allocation", ident: "allocation_ident", since: 52, old: notAllowed, patchSince: 57,
	table: wire.Allocations, rules: inventory.AllocationRules, keyed: true,
	blank: func() *inventory.Allocation { return &inventory.Allocation{State: inventory.Allocating} },
	check: checkAllocation,
	find:  byName[inventory.Allocation]("allocation/"),
	send:  sendAllocation,
	args:  []string{"node", "resource_class", "state", "owner"}, keep: filterAllocations,
}

// allocationRoutes serve a node's allocation. Their rule is that of the node, and the handlers check the allocation.
func allocationRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/allocation", since: 52, rule: policy.Must("node:get"), handle: showNodeAllocation,
		doc: openapi.OK("Show a node's allocation", openapi.Lazy(wire.Allocations.Schema), "fields"),
	}, {
		method: del, path: "/nodes/{node}/allocation", since: 52, rule: policy.Must("node:get"), handle: deleteNodeAllocation, target: nodeAllocationVersion,
		doc: openapi.NoContent("Delete a node's allocation", nil),
	}}
}

func showNodeAllocation(r *request) error {
	x, fields, err := pick(r, wire.Allocations, 0, func(string) (*inventory.Allocation, error) { return r.allocationOfNode("fields") })
	if err != nil {
		return err
	}
	allocations.answer(r, http.StatusOK, x, fields)
	return nil
}

func deleteNodeAllocation(r *request) error {
	x, err := r.allocationOfNode()
	if err != nil {
		return err
	}
	if err := r.require(policy.Must("allocation:delete"), policy.Target{Owner: x.PlacedOwner}); err != nil {
		return err
	}
	if _, err := sendAllocation(r, x, inventory.Delete[inventory.Allocation]{UUID: x.UUID}); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

func (r *request) allocationOfNode(args ...string) (*inventory.Allocation, error) {
	if err := r.allow(args...); err != nil {
		return nil, err
	}
	n, err := r.theNode()
	if e := new(node.Error); r.ctx.IsGet() && errors.As(err, &e) && e.Kind == node.NotFound {
		return nil, invalid("%s", e.Text) // Ironic treats the node as a filter of the list of allocations
	}
	if err != nil {
		return nil, err
	}
	x, ok := persistence.One[inventory.Allocation](r.s.cfg.Store, n.AllocationUUID)
	if !ok || !r.visible(x) {
		return nil, refuse(node.NotFound, "Node %s has no allocation.", n.UUID)
	}
	return x, nil
}

// checkAllocation resolves the nodes that a new allocation names.
func checkAllocation(r *request, body map[string]any, x *inventory.Allocation) error {
	if body == nil {
		return nil
	}
	for i, ident := range x.CandidateNodes {
		n, err := r.referenced(ident)
		if err != nil {
			return err
		}
		x.CandidateNodes[i] = n.UUID
	}
	slices.Sort(x.Traits)
	if _, given := body["selector"]; given {
		return selectForAllocation(r, x)
	}
	if x.Backfill == "" {
		if x.ResourceClass == "" {
			return invalid("Schema error for allocation: 'resource_class' is a required property")
		}
		return nil
	}
	n, err := r.referenced(x.Backfill)
	if err != nil {
		return err
	}
	x.Backfill = n.UUID
	if x.UUID == "" {
		x.UUID = n.InstanceUUID // the allocation's UUID becomes the instance UUID
	}
	switch {
	case x.ResourceClass == "":
		x.ResourceClass = n.ResourceClass
	case x.ResourceClass != n.ResourceClass:
		return invalid("Cannot backfill an allocation for node %s: its resource class is %s, wanted %s.", n.UUID, n.ResourceClass, x.ResourceClass)
	}
	if len(x.CandidateNodes) > 0 && !slices.Contains(x.CandidateNodes, n.UUID) {
		return invalid("Cannot backfill an allocation for node %s: it is not one of the candidates.", n.UUID)
	}
	for _, t := range x.Traits {
		if !slices.Contains(n.Traits, t) {
			return invalid("Cannot backfill an allocation for node %s: it does not have the trait %s.", n.UUID, t)
		}
	}
	return nil
}

// sendAllocation dispatches a change. If the allocation has a node, the change affects that node too.
func sendAllocation(r *request, x *inventory.Allocation, m node.Msg) (*inventory.Allocation, error) {
	n, there := r.s.cfg.Store.Node(x.NodeUUID)
	held := there && n.AllocationUUID == x.UUID // release 0.1.0 freed nodes without ending their allocations
	if _, gone := m.(inventory.Delete[inventory.Allocation]); gone && held {
		_, err := r.do(x.NodeUUID, node.Deallocate{Allocation: x.UUID})
		return nil, err
	}
	done, err := free(r, inventory.AllocationRules, m)
	if gone := new(node.Error); errors.As(err, &gone) && gone.Kind == node.Stale && m.MsgName() == "DeleteAllocation" { // it got a node since
		if now, ok := persistence.One[inventory.Allocation](r.s.cfg.Store, x.UUID); ok && now.NodeUUID != "" {
			return sendAllocation(r, now, m)
		}
	}
	if _, made := m.(inventory.Create[inventory.Allocation]); err != nil || !made || x.Backfill == "" {
		return done, err
	}
	return r.backfilled(done)
}

// backfilled waits until an allocation has its requested node, and deletes the allocation if that fails.
func (r *request) backfilled(x *inventory.Allocation) (*inventory.Allocation, error) {
	for end := time.Now().Add(r.s.cfg.CommandWait); time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
		now, ok := persistence.One[inventory.Allocation](r.s.cfg.Store, x.UUID)
		switch {
		case !ok:
			return nil, refuse(node.Conflict, "Allocation %s was deleted while it was made.", x.UUID)
		case now.State == inventory.Allocated:
			return now, nil
		case now.State == inventory.AllocFailed:
			_, _ = free(r, inventory.AllocationRules, inventory.Delete[inventory.Allocation]{UUID: x.UUID})
			return nil, refuse(node.Conflict, "%s", now.LastError)
		}
	}
	return x, nil
}

// filterAllocations narrows a list by the query.
func filterAllocations(r *request, l *listing[inventory.Allocation]) error {
	for _, a := range r.query {
		get := map[string]func(*inventory.Allocation) string{
			"node":           func(x *inventory.Allocation) string { return x.NodeUUID },
			"resource_class": func(x *inventory.Allocation) string { return x.ResourceClass },
			"state":          func(x *inventory.Allocation) string { return x.State },
			"owner":          func(x *inventory.Allocation) string { return x.PlacedOwner },
		}[a.key]
		if get == nil {
			continue
		}
		want := a.value
		switch a.key {
		case "owner":
			if r.minor() < 60 {
				return param.TooNew("filter owner", 60)
			}
		case "node":
			n, err := r.referenced(want)
			if err != nil {
				return err
			}
			want = n.UUID
		}
		l.keep = append(l.keep, func(x *inventory.Allocation) bool { return get(x) == want })
	}
	return nil
}
