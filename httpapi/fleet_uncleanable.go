// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/host/gcburst"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// plansPerPage bounds the work of one request, which may unpack the inventory of each node.
const plansPerPage = 1000

// uncleanablePage is the outcome of planning the next cleaning of some nodes.
type uncleanablePage struct {
	Checked int           `json:"checked"`
	Nodes   []uncleanable `json:"nodes"`
	Marker  string        `json:"marker"` // of the next page; "" = this is the last
}

// uncleanable is a node whose next automated cleaning or teardown would fail.
type uncleanable struct {
	Node   string `json:"node"`   // its name, or else its UUID
	Kind   string `json:"kind"`   // of the plan's first problem
	Reason string `json:"reason"` // "" = the caller may not read what it quotes
}

func uncleanableRoutes() []route {
	return []route{{
		method: get, path: "/x/uncleanable", rule: policy.Must("node:list"), handle: strict(listUncleanable), rank: node.RankBulk, plans: true,
		doc: openapi.OK("List the nodes whose next cleaning or teardown would fail", openapi.For[uncleanablePage]("Uncleanable"), "marker"),
	}}
}

// listUncleanable is GET /v1/x/uncleanable?marker=. Unlike a dry run, it asks the plan whatever a node's state and protections are now (F1).
func listUncleanable(r *request) error {
	var after *node.Node
	if marker, given := r.arg("marker"); given {
		after = r.lookupNode(marker)
		if after == nil {
			return refuse(node.NotFound, "Node %.80q could not be found.", marker)
		}
	}
	var nodes []*node.Node
	r.s.cfg.Store.Nodes(after, func(n *node.Node) bool {
		if ops.Finds(r.who, n) && n.ProvisionState != node.Enroll { // such a node need not be complete yet
			nodes = append(nodes, n)
		}
		return len(nodes) < plansPerPage
	})
	page := uncleanablePage{Checked: len(nodes), Nodes: []uncleanable{}}
	if len(nodes) == plansPerPage {
		page.Marker = nodes[len(nodes)-1].UUID
		gcburst.Begin()
	}
	for _, n := range nodes {
		if plan := r.s.cfg.Hardware.Plan(n, nextCleaning(n)); len(plan.Problems) > 0 {
			page.Nodes = append(page.Nodes, r.uncleanableOf(n, plan.Problems[0]))
		}
	}
	return r.marshal(http.StatusOK, page)
}

// nextCleaning returns the request that leads to a node's next automated cleaning.
func nextCleaning(n *node.Node) node.SetProvision {
	if n.Deployed() {
		return node.SetProvision{Verb: "undeploy"}
	}
	return node.SetProvision{Verb: "provide"}
}

var getDriverInfo = policy.Must("node:get:driver_info")

func (r *request) uncleanableOf(n *node.Node, p flowplan.Problem) uncleanable {
	found := uncleanable{Node: cmp.Or(n.Name, n.UUID), Kind: string(p.Kind)}
	if t := targetOf(n); getInventory.Allows(r.who, t) && getDriverInfo.Allows(r.who, t) { // A2
		found.Reason = strings.TrimSuffix(node.MaskURLs(p.Reason), ".")
	}
	return found
}
