// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"time"

	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory/wire"
)

var (
	getObstacles     = policy.Must("node:obstacles:get")
	getDoubt         = policy.Must("doubt:get")
	getTeardownLimit = policy.Must("teardown_limit:get")
)

func obstacleRoutes() []route {
	causes := openapi.For[obstacle.SharedCauses]("Causes")
	return []route{{
		method: get, path: "/x/nodes/{node}/obstacles", rule: getObstacles, handle: strict(withNode(listObstacles)), plans: true,
		doc: openapi.OK("List all that stands in the way of a node's requests", openapi.For[obstacle.List]("Obstacles")),
	}, {
		method: get, path: "/x/causes", rule: getObstacles, handle: listCauses, rank: node.RankBulk,
		doc: openapi.OK("List why some nodes are in maintenance or kept off", causes, "selector", "obstacle"),
	}, {
		method: post, path: "/x/causes", rule: policy.Must("bulk:create"), handle: listCauses, rank: node.RankBulk,
		doc: openapi.Call("List the same for the long selector of a job", http.StatusOK, openapi.Object("selector!", "string", "obstacle!", "string"), causes),
	}}
}

// listObstacles is GET /v1/x/nodes/{node}/obstacles (P6).
func listObstacles(r *request, n *node.Node) error {
	return r.document(r.s.obstacleViewer(r.who).List(n))
}

// listCauses is GET /v1/x/causes?selector=&obstacle=, and the POST for a selector that is too long for a URL.
func listCauses(r *request) error {
	args, err := r.arguments("selector", "obstacle")
	if err != nil {
		return err
	}
	holdsOf := obstacle.HoldsOf[gate.Kind(node.Text(args["obstacle"]))]
	if holdsOf == nil {
		return invalid("Invalid obstacle: wanted %q or %q, found %s", gate.Maintenance, gate.KeptOff, wire.Shown(args["obstacle"]))
	}
	text, err := param.String(args, "selector")
	if err != nil {
		return err
	}
	_, matches, err := r.caller().Select(text)
	if err != nil {
		return err
	}

	var tally obstacle.Tally
	viewer := r.s.obstacleViewer(r.who)
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if holds := holdsOf(n); len(holds) > 0 && ops.Finds(r.who, n) && viewer.May(getObstacles, n) && matches(n) { // A2
			tally.Add(viewer, n, holds)
		}
		return true
	})
	r.unchanged = true
	return r.document(tally.List(r.caller().Author()))
}

// obstacleViewer reads once what concerns the whole cluster. Any refusal reveals that there is doubt or a tripped limit, but their
// times are only for those who may read their records (A2).
func (s *Server) obstacleViewer(who policy.Principal) *obstacle.Viewer {
	v := &obstacle.Viewer{
		Hardware: s.cfg.Hardware,
		May:      func(rule *policy.Rule, n *node.Node) bool { return rule.Allows(who, targetOf(n)) },
	}
	if s.cfg.Teardowns != nil {
		limit := s.cfg.Teardowns.Status()
		v.Tripped = limit.Tripped
		if getTeardownLimit.AllowsAll(who) {
			v.TrippedAt = limit.TrippedAt
		}
	}
	if s.cfg.Doubts != nil && getDoubt.AllowsAll(who) {
		v.DoubtSince = s.cfg.Doubts.Status().since()
	}
	return v
}

// since returns when the first evidence was found; zero = there is none.
func (s DoubtStatus) since() (first time.Time) {
	for _, e := range s.Evidence {
		first = obstacle.Earlier(first, e.At)
	}
	return first
}
